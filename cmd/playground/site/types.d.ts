// The messages between the page and the engine. api.go is the other side.

interface Problem { line: number; column: number; text: string }
interface Choice { value: string; label: string }
interface Control { key: string; name: string; value: string; choices: Choice[] }
interface Edit { key?: string; value?: string; fault?: string; at?: string; for?: string }
interface Logs { files: File[]; zone: string; dateOrder: string }

interface Edited {
	text: string;
	fleets: string[];
	fleet: number;
	controls: Record<string, Control>;
	faultAt: string;
	note: string;
	refused: string;
}

interface Run {
	name: string;
	description: string;
	digest: string;
	html: string;
	figures: { label: string; value: number }[];
}

/** The arguments and the result of each operation. */
interface Operations {
	examples: [object, string[]];
	example: [{ name: string }, string];
	import: [{ text: string }, { text: string; report: string }];
	edit: [{ text: string; fleet: number; edits: Edit[] }, Edited];
	run: [{ text: string }, Run];
	analyze: [Logs, { html: string; groups: string[] }];
	reproduce: [Logs & { group: string; assume: string }, { text: string; report: string }];
}

type Reply<T> = { progress: number } | { crash: string } | { problems: Problem[] } | { result: T };

/** From Go's wasm_exec.js, in the worker. */
declare class Go {
	importObject: WebAssembly.Imports;
	run(instance: WebAssembly.Instance): Promise<void>;
}

/** From main_js.go, in the worker. */
declare function simulate(request: string, files: Uint8Array[], progress: (share: number) => void, done: (reply: string) => void): void;
