// Starts the page, and connects its views and the configuration dialog.
import "./catalog.js";
import "./diagnose.js";
import { find, on, showView } from "./dom.js";
import { Engine } from "./engine.js";
import { openLink, openScenario } from "./whatif.js";

const dialog = find("#import", HTMLDialogElement);
const importer = new Engine("#import-status");

on("#show-whatif", "click", () => showView("whatif"));
on("#show-diagnose", "click", () => showView("diagnose"));
on("#paste", "click", () => { importer.say(""); dialog.showModal(); });
on("#import-close", "click", () => dialog.close());
on("#import", "close", () => importer.cancel());
on("#import-run", "click", async () => {
	try {
		const group = find("#import-group", HTMLInputElement).value.trim();
		const imported = await importer.call("import", { text: find("#config", HTMLTextAreaElement).value, group });
		dialog.close();
		find("#source", HTMLDetailsElement).open = true; // its comments say what was assumed or left out
		await openScenario(async () => imported);
	} catch (error) {
		importer.report(error);
	}
});
addEventListener("hashchange", openLink);
void openLink();
