// The sliders and menus. The engine decides their keys, values and choices.
import { find, on } from "./dom.js";

/** @type {Map<string, Control>} */
const shown = new Map();
const drawer = find("#drawer", HTMLElement);
export const fleet = find("#fleet", HTMLSelectElement);

/** @param {Edited} edited */
export function showControls(edited) {
	fill(fleet, edited.fleets.map((label, i) => ({ value: String(i), label })), String(edited.fleet));
	find("#fleet-row", HTMLElement).hidden = edited.fleets.length < 2;
	find("#fault-at", HTMLInputElement).placeholder = edited.faultAt;
	for (const [id, control] of Object.entries(edited.controls)) {
		const input = document.getElementById(id), old = shown.get(id);
		// The steps must not shift under a slider that is in use.
		if (input === document.activeElement && old?.key === control.key && old.choices.some((c) => c.value === control.value)) {
			control.choices = old.choices;
		}
		shown.set(id, control);
		if (input instanceof HTMLSelectElement) fill(input, control.choices, control.value);
		if (input instanceof HTMLInputElement) {
			input.disabled = control.choices.length < 2;
			input.max = String(control.choices.length - 1);
			input.valueAsNumber = control.choices.findIndex((c) => c.value === control.value);
			if (control.name) find(`label[for=${id}]`, HTMLElement).textContent = control.name;
			readSlider(input);
		}
	}
}

/**
 * @param {HTMLSelectElement} select
 * @param {Choice[]} choices
 * @param {string} value
 */
export function fill(select, choices, value) {
	const options = Array.from(select.options, (o) => ({ value: o.value, label: o.text }));
	if (JSON.stringify(options) !== JSON.stringify(choices)) select.replaceChildren(...choices.map((c) => new Option(c.label, c.value)));
	select.value = value;
	select.disabled = choices.length < 2;
}

/**
 * Updates a slider's caption and returns its value.
 * @param {HTMLInputElement} slider
 */
function readSlider(slider) {
	const { label = "", value } = shown.get(slider.id)?.choices[slider.valueAsNumber] ?? {};
	find(`label[for=${slider.id}] + b`, HTMLElement).textContent = label;
	slider.setAttribute("aria-valuetext", label);
	return value;
}

/** @param {(edit: Edit) => void} listener */
export function onEdit(listener) {
	on("#controls", "input", ({ target }) => {
		if (!(target instanceof HTMLInputElement || target instanceof HTMLSelectElement)) return;
		const key = shown.get(target.id)?.key;
		if (key) listener({ key, value: target instanceof HTMLInputElement ? readSlider(target) : target.value });
	});
	for (const fault of ["pause", "stall", "crash", "drop", "deployment", "scale-up"]) {
		on(`#add-${fault}`, "click", () => listener({
			fault, at: find("#fault-at", HTMLInputElement).value.trim(), for: find("#fault-for", HTMLInputElement).value.trim(),
		}));
	}
}

// A title needs a mouse, so the control in use is also explained below the settings.
for (const type of ["focusin", "pointerover"]) {
	on("#settings", type, ({ target }) => {
		const explained = target instanceof Element && target.closest("[title]");
		if (explained) find("#help", HTMLElement).textContent = explained.getAttribute("title");
	});
}

// On a phone the settings are a drawer, which leaves the upper half of the screen to the results.
on("#drawer", "click", () => {
	drawer.ariaExpanded = String(drawer.ariaExpanded !== "true");
	keepInSight();
});

/** Scrolls the latest picture to just above the open drawer. */
export function keepInSight() {
	if (drawer.ariaExpanded === "true" && drawer.offsetHeight) document.querySelector("#picture .plot-area")?.scrollIntoView({ block: "end" });
}
