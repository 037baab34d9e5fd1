// The results of a run, compared with the baseline once something has changed.
import { fill } from "./controls.js";
import { element, factRows, fillOrHide, find } from "./dom.js";
import { showReplay } from "./replay.js";

const maxChanges = 6;
const groups = find("#shown-group", HTMLSelectElement);

/** @returns {string} the name of the group whose verdict, picture and options are shown */
export function shownGroup() {
	return groups.value;
}

/**
 * @param {{text: string, run: Run}} current
 * @param {Run | undefined} base
 * @param {string[]} changes
 */
export function showResults({ text, run }, base, changes) {
	const answers = run.groups ?? [];
	const answer = answers.find(({ name }) => name === groups.value) ?? answers[0];
	fill(groups, answers.map(({ name, headline }) => ({ value: name, label: `${name}: ${headline.split(":")[0]}` })), answer?.name ?? "");
	find("#group-row", HTMLElement).hidden = answers.length < 2;

	const listed = changes.length > maxChanges ? [...changes.slice(0, maxChanges - 1), `${changes.length - maxChanges + 1} more`] : changes;
	find("#changes", HTMLElement).replaceChildren(...listed.map((change) => element("li", "", change)));
	find("#changed", HTMLElement).hidden = !base;

	const failed = (run.expectations ?? []).filter(({ pass }) => !pass).length;
	// Expectations describe the baseline, so a change that fixes an incident fails them.
	const alerts = [...run.alerts ?? [], ...failed && !base ? [`FAILED: ${failed} of ${run.expectations?.length} expectations`] : []];
	fillOrHide("#alerts", alerts.map((alert) => element("p", "verdict bad", alert)));
	Object.assign(find("#verdict", HTMLElement), { className: `verdict ${answer?.level ?? ""}`, textContent: answer?.headline ?? "" });
	showFigures(run, base);
	showReplay(answer?.name ?? "", run, base);
	fillOrHide("#cause", factRows([["Cause", answer?.cause ?? ""], ["Also", answer?.also ?? ""]]));
	showExpectations(run.expectations ?? [], failed, Boolean(base));
	showAbout(text, run);
	fillOrHide("#notes", (run.notes ?? []).map((note) => element("p", "", note)));
}

/**
 * @param {Run} run
 * @param {Run | undefined} base
 */
function showFigures(run, base) {
	fillOrHide("#figures", (run.figures ?? []).flatMap(({ label, value, main }) => {
		const old = base?.figures?.find((figure) => figure.label === label)?.value ?? value;
		if (!main && old === value) return [];
		const change = old === value ? [] : [element("span", "old", `${old.toLocaleString("en")} → `)];
		const trend = value < old ? "ok" : value > old ? "fail" : "";
		return element("div", "", element("dt", "", label), element("dd", trend, ...change, value.toLocaleString("en")));
	}));
}

/**
 * @param {NonNullable<Run["expectations"]>} all
 * @param {number} failed
 * @param {boolean} changed
 */
function showExpectations(all, failed, changed) {
	find("#expectations", HTMLElement).hidden = all.length === 0;
	const counts = `${all.length - failed} of ${all.length} pass`;
	find("#expectations summary", HTMLElement).textContent = changed ? `Expectations, written before your changes: ${counts}` : `Expectations: ${counts}`;
	fillOrHide("#expectations ul", all.map(({ pass, that, got }) =>
		element("li", "", element("span", "fail", pass ? "" : "FAIL "), element("code", "", that), `: ${got}`)));
}

/**
 * Shows the name, the description and the opening comment of a scenario.
 * @param {string} text
 * @param {Run} run
 */
function showAbout(text, run) {
	const comment = (/^(#.*\n)*/.exec(text)?.[0] ?? "").replaceAll(/^# ?/gm, "");
	find("#about", HTMLElement).hidden = false;
	find("#about summary", HTMLElement).textContent = `Scenario: ${run.name}${run.description && `. ${run.description}`}`;
	fillOrHide("#about div", comment.split("\n\n").map((paragraph) => element("p", "", paragraph)));
}
