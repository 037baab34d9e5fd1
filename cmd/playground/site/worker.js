// Runs the engine off the page's thread, one request at a time.
import "./wasm_exec.js";

let started = false;

/** @param {Reply<unknown>} message */
const reply = (message) => postMessage(message);

/** @param {{module: WebAssembly.Module, request: {files?: File[]}}} message */
async function handle({ module, request }) {
	if (!started) {
		started = true;
		const go = new Go();
		void go.run(await WebAssembly.instantiate(module, go.importObject)).finally(() => reply({ crash: "it ran out of memory or hit a bug" }));
	}
	const files = request.files ?? [];
	const contents = await Promise.all(files.map(async (file) => new Uint8Array(await file.arrayBuffer())));
	const message = JSON.stringify({ ...request, files: files.map((file) => ({ name: file.name, modified: file.lastModified })) });
	simulate(message, contents, (progress) => reply({ progress }), (text) => reply(JSON.parse(text)));
}

addEventListener("message", (event) => handle(event.data).catch((error) => reply({ crash: String(error) })));
