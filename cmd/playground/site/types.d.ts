// The messages between the page and the engine. api.go is the other side.

interface Problem { line: number; column: number; text: string }
interface Choice { value: string; label: string }
interface Control { key: string; name: string; value: string; choices: Choice[] }
interface Edit { key?: string; value?: string; changes?: string[]; fault?: string; at?: string; for?: string }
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

interface Lesson { name: string; symptom: string; look: string; try: string; changes: string[]; result: string }

/** Go writes an empty list as null. */
type List<T> = T[] | null;

interface Run {
	name: string;
	description: string;
	digest: string;
	figures: List<{ label: string; value: number; main: boolean }>;
	alerts: List<string>;
	groups: List<Answer>;
	pictures: List<Picture>;
	replays: List<Replay>;
	expectations: List<{ pass: boolean; that: string; got: string }>;
	notes: List<string>;
}

interface Answer {
	name: string;
	level: string;
	headline: string;
	cause: string;
	also: string;
	fixes: List<string>;
	options: List<SimulatedOption>;
	notes: List<string>;
}

interface SimulatedOption {
	name: string;
	changes: List<string>;
	downtime: string;
	evictions: number;
	rebalances: number;
	effect: string;
	recommended: boolean;
	harmful: boolean;
	note: string;
}

interface Replay {
	group: string;
	end: number;
	partitions: List<Partition>;
	members: List<{ name: string; since: List<number>; states: List<string> }>;
	steps: List<Step>;
}

interface Partition { topic: string; number: number; since: number; deleted?: number }

interface Step {
	at: number;
	text: string;
	major?: boolean;
	state?: string;
	consumer?: boolean;
	who?: string;
	gains?: number[];
	loses?: number[];
	exits?: boolean;
}

interface Analysis {
	groups: { name: string; label: string; level: string; headline: string; facts: [string, string][]; tables: List<{ head: string[]; rows: string[][] }> }[];
	pictures: List<Picture>;
	report: string;
}

/** The part of a picture that this page reads. The reports' timeline.js draws it. */
interface Picture {
	title?: string;
	group: string;
	end: number;
	focus: [number, number];
	rebalances?: { since: number; until: number; stuck?: boolean }[];
	state: Lane;
	lanes?: Lane[];
}

interface Lane {
	name: string;
	stale?: boolean;
	timers?: { name: string; since: number; until: number; deadline: number; expired?: boolean }[];
	blocks?: { since: number; until: number }[];
}

interface PictureView {
	window: [number, number];
	update(pictures: Picture[], keepWindow: boolean): void;
	setCursor(seconds: number | null): void;
	destroy(): void;
}

declare const simulatePicture: {
	draw(element: HTMLElement, pictures: Picture[], options: { onCursor?: (seconds: number) => void }): PictureView;
};

/** The arguments and the result of each operation. */
interface Operations {
	lessons: [object, Lesson[]];
	examples: [object, { name: string; description: string }[]];
	example: [{ name: string }, string];
	import: [{ text: string; group: string }, { text: string; report: string }];
	edit: [{ text: string; fleet: number; edits: Edit[] }, Edited];
	run: [{ text: string }, Run];
	changes: [{ base: string; text: string }, string[]];
	options: [{ text: string }, List<Answer>];
	analyze: [Logs, Analysis];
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

// The build copies this script from the Go distribution.
declare module "*/wasm_exec.js";
