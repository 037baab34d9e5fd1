// The dialog that searches all built-in scenarios.
import { button, element, find, on } from "./dom.js";
import { Engine } from "./engine.js";
import { openExample } from "./whatif.js";

const engine = new Engine("#catalog-status");
const dialog = find("#catalog", HTMLDialogElement);
const search = find("#search", HTMLInputElement);

/** @type {Operations["examples"][1]} */
let all = [];

function showMatches() {
	const words = search.value.toLowerCase().split(/\s+/);
	const matches = all.filter(({ name, description }) => words.every((word) => `${name} ${description}`.toLowerCase().includes(word)));
	find("#matches", HTMLElement).replaceChildren(...matches.map(({ name, description }) => {
		const open = button("", description, () => { dialog.close(); return openExample(name); });
		open.append(element("small", "", name));
		return element("li", "", open);
	}));
	engine.say(`${matches.length} of ${all.length} scenarios`);
}

on("#browse", "click", async () => {
	dialog.showModal();
	try {
		if (all.length === 0) all = await engine.call("examples", {});
		showMatches();
	} catch (error) {
		engine.report(error);
	}
});
on("#search", "input", showMatches);
on("#catalog-close", "click", () => dialog.close());
