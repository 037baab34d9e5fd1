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
 * Shows a report in a frame that fits its height.
 * @param {string} selector
 * @param {string} title
 * @param {string} html
 * @returns {string} the report's first verdict
 */
export function showReport(selector, title, html) {
	const container = find(selector, HTMLElement);
	const frame = container.querySelector("iframe") ?? container.appendChild(Object.assign(document.createElement("iframe"), { title }));
	const page = frame.contentDocument;
	if (!page?.defaultView) return "";
	// Rewriting the document avoids a navigation and its flicker. It also removes the old report's listeners.
	page.open();
	page.write(html);
	page.close();
	const root = page.documentElement;
	const observer = new page.defaultView.ResizeObserver(() => {
		if (root.isConnected) frame.style.height = `${root.offsetHeight + 1}px`;
		else observer.disconnect();
	});
	observer.observe(root);
	// The frame has the playground's address, so a link to #id could load the playground in it.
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
