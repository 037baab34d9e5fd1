// DOM helpers. Only showReport parses HTML, and only the engine's; everything else is set as text.

/**
 * @template {Element} T
 * @param {string} selector
 * @param {new () => T} type
 */
export function find(selector, type) {
	const found = document.querySelector(selector);
	if (!(found instanceof type)) throw new Error(`${selector} is not an ${type.name}`);
	return found;
}

/**
 * @param {string} tag
 * @param {string} className
 * @param {...(Node | string)} children
 */
export function element(tag, className, ...children) {
	const created = Object.assign(document.createElement(tag), { className });
	created.append(...children);
	return created;
}

/**
 * @param {string} selector
 * @param {string} type
 * @param {(event: Event) => unknown} listener
 */
export function on(selector, type, listener) {
	find(selector, HTMLElement).addEventListener(type, listener);
}

/** @param {"whatif" | "diagnose"} view */
export function showView(view) {
	for (const name of ["whatif", "diagnose"]) {
		find(`#${name}`, HTMLElement).hidden = name !== view;
		find(`#show-${name}`, HTMLElement).setAttribute("aria-pressed", String(name === view));
	}
}

/**
 * Shows a report in a frame that fits its height. The old frame stays until the new one is ready.
 * @param {string} selector
 * @param {string} title
 * @param {string} html
 * @returns {Promise<string>} the report's first verdict
 */
export async function showReport(selector, title, html) {
	const frame = Object.assign(document.createElement("iframe"), { title, srcdoc: html, className: "loading" });
	await new Promise((resolve) => {
		frame.addEventListener("load", resolve, { once: true });
		find(selector, HTMLElement).append(frame);
	});
	const page = frame.contentDocument;
	if (!page?.defaultView) return "";
	const fit = () => { frame.style.height = `${page.documentElement.offsetHeight + 1}px`; };
	fit();
	new page.defaultView.ResizeObserver(fit).observe(page.documentElement);
	for (const old of document.querySelectorAll(`${selector} iframe:not(.loading)`)) old.remove();
	frame.className = "";
	// In a srcdoc frame, a link to #id would load the playground itself.
	page.addEventListener("click", (event) => {
		const link = /** @type {Element} */ (event.target).closest("a");
		if (!link || event.defaultPrevented) return;
		event.preventDefault();
		page.getElementById(link.hash.slice(1))?.scrollIntoView();
	});
	for (const type of /** @type {const} */ (["dragover", "drop"])) {
		page.addEventListener(type, (event) => {
			event.preventDefault();
			dispatchEvent(new DragEvent(type, { dataTransfer: event.dataTransfer }));
		});
	}
	return page.querySelector(".verdict")?.textContent ?? "";
}
