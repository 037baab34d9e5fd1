// The What if view. The editor's text is the scenario; controls ask the engine to edit it.
import { fleet, keepInSight, onEdit, showControls } from "./controls.js";
import { find, on, showView } from "./dom.js";
import { annotate, editor } from "./editor.js";
import { Engine, Refusal } from "./engine.js";
import { decode, encode } from "./link.js";
import { cancelOptions, showOptions } from "./options.js";
import { rewind } from "./replay.js";
import { shownGroup, showResults } from "./results.js";

const engine = new Engine("#status");
const view = find("#whatif", HTMLElement);
const examples = find("#example", HTMLSelectElement);

/** @typedef {{text: string, run: Run}} Result */
/** @type {Result | undefined} */
let current;
/** @type {Result | undefined} */
let baseline;
/** The baseline's TOML; "" pins the next result. */
let pinned = "";
/** Set once a scenario came from logs or a configuration. The address bar then changes only on request. */
let confidential = false;
/** @type {string[]} */
const undo = [];
/** @type {Lesson[]} */
let lessons = [];
/** The built-in scenario that was opened: its name, its TOML, and the TOML with its lesson's suggestion. */
let builtIn = { name: "", text: "", tried: "" };

// Work for the next pass of update.
/** @type {Edit[]} */
let edits = [];
/** @type {(() => Promise<void>) | undefined} */
let opening;
let dirty = false, simulating = false;
let lastKey = "", typingTimer = 0, linkTimer = 0, supersedeTimer = 0;

/** Brings the page up to date. Changes that arrive meanwhile are handled together in one more pass. */
async function update() {
	dirty = true;
	cancelOptions();
	if (view.dataset.state === "busy") {
		// Waiting for a short run is faster than starting another worker.
		supersedeTimer ||= setInterval(() => { if (simulating) engine.cancel(); }, 700);
		return;
	}
	view.dataset.state = "busy";
	let failed = false;
	while (dirty) {
		dirty = failed = false;
		try {
			await refresh();
		} catch (error) {
			failed = true;
			engine.report(error);
			if (error instanceof Refusal) annotate(error.problems);
		}
		clearInterval(supersedeTimer);
		supersedeTimer = 0;
	}
	view.dataset.state = failed ? "failed" : "ready";
	find("#pin", HTMLButtonElement).disabled = failed;
	find("#undo", HTMLButtonElement).disabled = undo.length === 0;
	clearTimeout(linkTimer);
	if (!failed && current) showOptions(current.text, current.run.groups, shownGroup, apply);
	if (!failed && !confidential) linkTimer = setTimeout(writeLink, 400);
}

async function refresh() {
	if (lessons.length === 0) {
		lessons = await engine.call("lessons", {});
		examples.prepend(...lessons.map(({ symptom, name }) => new Option(symptom, name)));
	}
	const open = opening;
	opening = undefined;
	await open?.();

	const before = editor.value, sent = edits.splice(0);
	const edited = await engine.call("edit", { text: before, fleet: fleet.selectedIndex, edits: sent });
	if (editor.value !== before) return; // typed or undone meanwhile
	const { text } = edited;
	setText(text, sent.at(-1)?.key);
	annotate([]);
	if (!dirty) showControls(edited);

	const result = await resultOf(text);
	const same = current?.run.digest === result.run.digest && current.text !== text && sent.length > 0;
	current = result;
	pinned ||= text;
	let failure = edited.refused && `Not applied: ${edited.refused}`;
	if (baseline?.text !== pinned) {
		baseline = await resultOf(pinned).catch((error) => {
			if (!(error instanceof Refusal)) throw error;
			failure = `The link's baseline was ignored. ${error.message}`;
			pinned = text;
			return result;
		});
	}
	const changes = baseline.text === text ? [] : await engine.call("changes", { base: baseline.text, text });
	const compared = changes.length > 0 || baseline.run.digest !== result.run.digest;
	if (before === builtIn.text && sent.length === 1 && sent[0]?.changes === lesson()?.changes) builtIn.tried = text;
	showLesson(text);
	showResults(result, compared ? baseline.run : undefined, changes);
	keepInSight();
	view.dataset.digest = result.run.digest;
	view.dataset.baseline = baseline.run.digest;
	engine.say(failure || `${edited.note} ${same ? "No effect on this run." : ""}`.trim(), Boolean(failure));
}

function lesson() {
	return lessons.find(({ name }) => name === builtIn.name);
}

/**
 * A lesson describes two runs: the unchanged one, and the one with its suggestion.
 * @param {string} text
 */
function showLesson(text) {
	const { look = "", result = "", try: suggestion = "" } = lesson() ?? {};
	const words = text === builtIn.text ? look : text === builtIn.tried ? result : "";
	find("#lesson", HTMLElement).hidden = !words;
	find("#lesson p", HTMLElement).textContent = words;
	Object.assign(find("#try", HTMLElement), { textContent: suggestion, hidden: text !== builtIn.text });
}

/** @param {string[]} changes */
async function apply(changes) {
	edits.push({ changes });
	await update();
	find("#results", HTMLElement).scrollIntoView();
	find("#restore", HTMLElement).focus({ preventScroll: true }); // the button that was pressed is gone
}

/** @param {string} text */
async function resultOf(text) {
	simulating = true;
	try {
		return current?.text === text ? current : { text, run: await engine.call("run", { text }) };
	} finally {
		simulating = false;
	}
}

/**
 * @param {string} text
 * @param {string} key of the control; consecutive changes of one are undone together
 */
function setText(text, key = "") {
	if (text === editor.value) return;
	if (editor.value && (!key || key !== lastKey)) undo.push(editor.value);
	lastKey = key;
	editor.value = text;
}

/**
 * Replaces the scenario and its baseline.
 * @param {() => Promise<{text: string, base?: string, example?: string, report?: string}>} source
 */
export function openScenario(source) {
	edits = [];
	clearTimeout(linkTimer);
	opening = async () => {
		const { text, base = "", example = "", report = "" } = await source();
		setText(text);
		pinned = base;
		builtIn = { name: example, text: example && text, tried: "" };
		examples.value = lesson() ? example : "";
		find("#about", HTMLDetailsElement).open = Boolean(example) && !lesson();
		rewind();
		fleet.selectedIndex = 0;
		confidential ||= Boolean(report);
		if (confidential) history.replaceState(null, "", location.pathname);
		find("#link-row", HTMLElement).hidden = true;
		find("#origin", HTMLElement).hidden = !report;
		find("#origin summary", HTMLElement).textContent = report.split("\n\n")[0] ?? "";
		find("#origin pre", HTMLElement).textContent = report.slice(report.indexOf("\n\n") + 2);
	};
	showView("whatif");
	return update();
}

/** @param {string | null} name null opens the first lesson */
export function openExample(name) {
	return openScenario(async () => {
		const example = name ?? lessons[0]?.name ?? "";
		return { text: await engine.call("example", { name: example }), example };
	});
}

export function openLink() {
	const link = new URLSearchParams(location.hash.slice(1));
	const scenario = link.get("scenario"), base = link.get("baseline");
	if (scenario === null) return openExample(link.get("example"));
	return openScenario(async () => ({ text: await decode(scenario), base: base ? await decode(base) : "" }));
}

async function writeLink() {
	const unchanged = editor.value === builtIn.text && pinned === builtIn.text;
	const link = new URLSearchParams(unchanged ? { example: builtIn.name } : { scenario: await encode(editor.value) });
	if (pinned && pinned !== editor.value) link.set("baseline", await encode(pinned));
	history.replaceState(null, "", `#${link}`);
	find("#link", HTMLInputElement).value = location.href;
}

onEdit((edit) => {
	if (edit.key && edits.at(-1)?.key === edit.key) edits.pop();
	edits.push(edit);
	void update();
});
on("#example", "change", () => openExample(examples.value));
on("#try", "click", () => apply(lesson()?.changes ?? []));
on("#shown-group", "change", () => { rewind(); return update(); });
on("#fleet", "change", () => { lastKey = ""; return update(); });
on("#retry", "click", () => editor.value ? update() : openLink());
on("#pin", "click", () => { pinned = lastKey = ""; return update(); });
on("#restore", "click", () => { setText(pinned || editor.value); return update(); });
on("#undo", "click", () => {
	editor.value = undo.pop() ?? editor.value;
	lastKey = "";
	return update();
});
on("#toml", "beforeinput", () => {
	if (lastKey !== "toml") undo.push(editor.value);
	lastKey = "toml";
});
on("#toml", "input", () => {
	clearTimeout(typingTimer);
	typingTimer = setTimeout(update, 300);
});
on("#download", "click", () => {
	const href = URL.createObjectURL(new Blob([editor.value], { type: "application/toml" }));
	Object.assign(document.createElement("a"), { href, download: "scenario.toml" }).click();
	setTimeout(() => URL.revokeObjectURL(href), 60000);
	engine.say("Run it in CI with: simulate check scenario.toml");
});
on("#share", "click", async () => {
	await writeLink();
	const contents = "It contains the scenario and the baseline, with their group names, topic names and member IDs.";
	try {
		await navigator.clipboard.writeText(location.href);
		engine.say(`Link copied. ${contents}`);
	} catch {
		find("#link-row", HTMLElement).hidden = false;
		find("#link", HTMLInputElement).select();
		engine.say(`Copy the selected link. ${contents}`);
	}
});
