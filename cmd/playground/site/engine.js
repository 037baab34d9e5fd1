// Calls the engine in a worker, and shows progress and messages in a status bar.
import { find } from "./dom.js";

const timeLimitSeconds = 120;

// Compiled once, so that replacing a cancelled worker is fast.
// The gzipped file does not end in .gz, because some hosts would have the browser unpack that first.
const compiled = fetch("simulate.wasmz").then((response) => {
	if (!response.ok || !response.body) throw new Error(`simulate.wasmz: HTTP ${response.status}`);
	const module = response.body.pipeThrough(new DecompressionStream("gzip"));
	return WebAssembly.compileStreaming(new Response(module, { headers: { "Content-Type": "application/wasm" } }));
});

/** Input that the engine refused. */
export class Refusal extends Error {
	/** @param {Problem[]} problems */
	constructor(problems) {
		super(problems.slice(0, 1).map(describe).join(""));
		this.problems = problems;
	}
}

/** A call that a newer one replaced. */
class Superseded extends Error {}

/** @param {Problem} problem */
export function describe({ line, text }) {
	return `${line ? `Line ${line}` : "Error"}: ${text}`;
}

export class Engine {
	/** @type {Worker | undefined} */
	#worker;
	/** @type {((reason: Error) => void) | undefined} */
	#abort;

	/** @param {string} selector of the status bar */
	constructor(selector, busyText = "Working…") {
		this.busyText = busyText;
		this.bar = find(selector, HTMLElement);
		this.message = find(`${selector} p`, HTMLElement);
		this.progress = find(`${selector} progress`, HTMLProgressElement);
		find(`${selector} .cancel`, HTMLElement).addEventListener("click", () => this.cancel(new Error("Cancelled.")));
	}

	/** Ends the current call. A busy worker reads no messages, so it is terminated. */
	cancel(reason = new Superseded()) {
		if (!this.#abort) return;
		this.#worker?.terminate();
		this.#worker = undefined;
		this.#abort(reason);
	}

	/** @param {string} text */
	say(text, failed = false) {
		this.message.textContent = text;
		this.bar.classList.toggle("failed", failed);
	}

	/** @param {unknown} error */
	report(error) {
		if (!(error instanceof Superseded)) this.say(error instanceof Error ? error.message : String(error), true);
	}

	/**
	 * @template {keyof Operations} Op
	 * @param {Op} op
	 * @param {Operations[Op][0]} args
	 * @returns {Promise<Operations[Op][1]>}
	 */
	async call(op, args) {
		const module = await compiled;
		this.cancel();
		const worker = this.#worker ??= new Worker("worker.js", { type: "module" });
		const started = performance.now();
		this.progress.removeAttribute("value");
		const ticker = setInterval(() => {
			if (!this.bar.classList.contains("busy")) this.say(this.busyText);
			this.bar.classList.add("busy");
			if (performance.now() - started > timeLimitSeconds * 1000) {
				this.cancel(new Error(`Stopped after ${timeLimitSeconds}s. Reduce the input, or use the simulate command.`));
			}
		}, 300);
		const finish = () => {
			clearInterval(ticker);
			this.bar.classList.remove("busy");
			this.#abort = undefined;
			worker.onmessage = worker.onerror = null;
		};
		return new Promise((resolve, reject) => {
			this.#abort = (reason) => { finish(); reject(reason); };
			/** @param {string} why */
			const crashed = (why) => this.cancel(new Error(`The simulator stopped: ${why}. Try again, or use the simulate command.`));
			worker.onerror = (event) => crashed(event.message || "its script did not load");
			worker.onmessage = (/** @type {MessageEvent<Reply<Operations[Op][1]>>} */ { data }) => {
				if ("progress" in data) this.progress.value = data.progress;
				else if ("crash" in data) crashed(data.crash);
				else if ("problems" in data) this.#abort?.(new Refusal(data.problems));
				else { finish(); resolve(data.result); }
			};
			worker.postMessage({ module, request: { op, ...args } });
		});
	}
}
