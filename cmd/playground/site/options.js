// The simulated options. They take many runs, so a second worker computes them once the scenario has stopped changing.
import { button, element, fillOrHide, find, row, table } from "./dom.js";
import { Engine } from "./engine.js";

const engine = new Engine("#options-status", "Simulating options…");
const section = find("#advice", HTMLElement);
const head = ["Option", "Downtime, partition-min", "Healthy evictions", "Rebalances", "Effect", ""];
const quietMs = 700;

/** @type {{text: string, answers: List<Answer>} | undefined} */
let latest;
let timer = 0;

/** Options apply only to the scenario that they were simulated for. */
export function cancelOptions() {
	clearTimeout(timer);
	engine.cancel();
	section.dataset.state = "waiting";
	section.inert = true;
}

/**
 * @param {string} text the scenario
 * @param {List<Answer>} unverified the answers without options
 * @param {() => string} group
 * @param {(changes: string[]) => unknown} apply
 */
export function showOptions(text, unverified, group, apply) {
	/** @param {List<Answer>} answers */
	const show = (answers) => showAnswer(answers?.find(({ name }) => name === group()), apply);
	const finish = () => {
		engine.say(show(latest?.answers ?? null) ? "" : "No change was worth simulating for this group.");
		section.dataset.state = "ready";
	};
	section.inert = false;
	if (latest?.text === text) return finish();
	show(unverified);
	engine.say(engine.busyText);
	timer = setTimeout(async () => {
		try {
			latest = { text, answers: await engine.call("options", { text }) };
			finish();
		} catch (error) {
			engine.report(error);
		}
	}, quietMs);
}

/**
 * @param {Answer | undefined} answer
 * @param {(changes: string[]) => unknown} apply
 * @returns {boolean} whether it has options
 */
function showAnswer(answer, apply) {
	const rows = (answer?.options ?? []).map(({ name, note, changes, downtime, evictions, rebalances, effect, recommended, harmful }) => {
		const action = changes ? button(recommended ? "primary" : "", "Apply", () => apply(changes)) : element("span", "");
		if (changes) action.ariaLabel = `Apply ${name}`;
		const title = element("span", "", name, element("small", "", note));
		return row(recommended ? "recommended" : harmful ? "harmful" : "", [title, downtime, String(evictions), String(rebalances), effect, action]);
	});
	fillOrHide("#options", rows.length ? [table(head, rows), ...(answer?.notes ?? []).map((note) => element("p", "note", note))] : []);
	const fixes = (answer?.fixes ?? []).map((fix) => element("li", "", fix));
	fillOrHide("#fixes", fixes.length ? [element("h3", "", "Advice that was not simulated"), element("ul", "", ...fixes)] : []);
	return rows.length > 0;
}
