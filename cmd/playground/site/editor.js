// The TOML editor: a text area with line numbers and errors.
import { button, element, find } from "./dom.js";
import { describe } from "./engine.js";
import { maxLines } from "./link.js";

export const editor = find("#toml", HTMLTextAreaElement);
const gutter = find("#gutter", HTMLElement);
editor.addEventListener("scroll", () => { gutter.scrollTop = editor.scrollTop; });

/**
 * Numbers the lines and marks those with problems.
 * @param {Problem[]} problems
 */
export function annotate(problems) {
	const count = Math.min(editor.value.split("\n").length, maxLines);
	gutter.replaceChildren(...Array.from({ length: count }, (_, i) =>
		problems.some((p) => p.line === i + 1) ? element("mark", "", `${i + 1}\n`) : `${i + 1}\n`));
	gutter.normalize();
	find("#problems", HTMLElement).replaceChildren(...problems.map((problem) =>
		element("li", "", button("", describe(problem), () => jumpTo(problem)))));
	editor.setAttribute("aria-invalid", String(problems.length > 0));
	if (problems.length) find("#source", HTMLDetailsElement).open = true;
}

/** @param {Problem} problem */
function jumpTo({ line, column }) {
	const lines = editor.value.split("\n").slice(0, line);
	const end = lines.join("\n").length;
	editor.focus();
	editor.setSelectionRange(end - (lines.at(-1) ?? "").slice(Math.max(0, column - 1)).length, end);
	editor.scrollTop = line * parseFloat(getComputedStyle(editor).lineHeight) - editor.clientHeight / 2;
}
