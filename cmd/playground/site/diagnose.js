// The Diagnose view. Logs go to the worker and nowhere else.
import { button, element, factRows, fillOrHide, find, on, row, showView, table } from "./dom.js";
import { Engine } from "./engine.js";
import { openScenario } from "./whatif.js";

const maxMiB = 100;
const engine = new Engine("#log-status");
const pasted = find("#logs", HTMLTextAreaElement);
const picker = find("#files", HTMLInputElement);
const group = find("#group", HTMLSelectElement);
const next = find("#reproduce-row", HTMLElement);
const analysis = find("#analysis", HTMLElement);

/** @type {File[]} */
let files = [];
let typingTimer = 0;
/** @type {Analysis | undefined} */
let shown;
/** @type {PictureView | undefined} */
let picture;

/** @returns {Logs} */
function logs() {
	const all = pasted.value.trim() ? [...files, new File([pasted.value], "pasted.log")] : files;
	if (all.reduce((sum, file) => sum + file.size, 0) > maxMiB << 20) {
		throw new Error(`These logs are too large for the browser (${maxMiB} MiB). Remove some, or use simulate analyze.`);
	}
	return { files: all, zone: find("#zone", HTMLInputElement).value.trim(), dateOrder: find("#date-order", HTMLSelectElement).value };
}

async function analyze() {
	clearTimeout(typingTimer);
	engine.cancel();
	engine.say("");
	next.hidden = true;
	analysis.hidden = true;
	try {
		const input = logs();
		if (input.files.length === 0) return engine.say("Paste log lines or choose files.");
		shown = await engine.call("analyze", input);
		const { groups, report } = shown;
		group.replaceChildren(...groups.map(({ name, label }) => new Option(label, name)));
		next.hidden = groups.length === 0;
		analysis.hidden = false;
		find("#log-report pre", HTMLElement).textContent = report;
		find("#log-report", HTMLDetailsElement).open = groups.length === 0;
		showGroup();
		engine.say(groups.length ? "" : "The logs mention no consumer group.");
	} catch (error) {
		engine.report(error);
	}
}

function showGroup() {
	const found = shown?.groups[group.selectedIndex];
	fillOrHide("#findings", found ? [
		element("p", `verdict ${found.level}`, found.headline),
		element("table", "facts", ...factRows(found.facts)),
	] : []);
	fillOrHide("#log-fixes", (found?.tables ?? []).map(({ head, rows }) => table(head, rows.map((cells) => row("", cells)))));
	picture?.destroy();
	const drawn = shown?.pictures?.find((p) => p.group === found?.label);
	picture = drawn && simulatePicture.draw(find("#log-picture", HTMLElement), [drawn], {});
}

/** @param {File[]} list */
function setFiles(list) {
	files = list;
	find("#file-list", HTMLElement).replaceChildren(...files.map((file) => {
		const remove = button("", `${file.name} ×`, () => {
			setFiles(files.filter((other) => other !== file));
			find("#choose", HTMLElement).focus();
		});
		remove.setAttribute("aria-label", `Remove ${file.name}`);
		return remove;
	}));
	void analyze();
}

/** @param {Iterable<File>} added */
function addFiles(added) {
	setFiles([...new Map([...files, ...added].map((f) => [`${f.name} ${f.size} ${f.lastModified}`, f])).values()]);
}

on("#analyze", "click", analyze);
on("#group", "change", showGroup);
on("#zone", "change", analyze);
on("#date-order", "change", analyze);
on("#choose", "click", () => picker.click());
on("#files", "change", () => {
	addFiles(picker.files ?? []);
	picker.value = "";
});
on("#logs", "input", () => {
	clearTimeout(typingTimer);
	typingTimer = setTimeout(analyze, 400);
});
// Megabytes in a text area would freeze the page, so a long paste becomes a file.
pasted.addEventListener("paste", (event) => {
	const text = event.clipboardData?.getData("text") ?? "";
	if (text.length < 200000) return;
	event.preventDefault();
	addFiles([new File([text], "pasted.log")]);
});
addEventListener("dragover", (event) => { if (event.dataTransfer?.types.includes("Files")) event.preventDefault(); });
addEventListener("drop", (event) => {
	if (!event.dataTransfer?.files.length) return;
	event.preventDefault();
	showView("diagnose");
	addFiles(event.dataTransfer.files);
});
on("#sample", "click", async () => {
	try {
		const names = ["checkout-broker.log", "checkout-consumer.log"];
		setFiles(await Promise.all(names.map(async (name) => new File([await (await fetch(name)).blob()], name))));
	} catch (error) {
		engine.report(error);
	}
});
on("#reproduce", "click", async () => {
	try {
		const { text, report } = await engine.call("reproduce", { ...logs(), group: group.value, assume: find("#assume", HTMLSelectElement).value });
		engine.say("The reproduced scenario is open in What if.");
		await openScenario(async () => ({ text, report }));
		find("#origin summary", HTMLElement).focus();
	} catch (error) {
		engine.report(error);
	}
});
