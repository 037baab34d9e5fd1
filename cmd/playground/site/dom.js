// DOM helpers. Nothing parses HTML, so names from scenarios and logs stay text.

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
 * Fills an element, and hides it if there is nothing to show.
 * @param {string} selector
 * @param {(Node | string)[]} children
 */
export function fillOrHide(selector, children) {
	const found = find(selector, HTMLElement);
	found.replaceChildren(...children);
	found.hidden = children.length === 0;
}

/**
 * @param {string} className
 * @param {string} label
 * @param {() => unknown} action
 */
export function button(className, label, action) {
	const created = element("button", className, label);
	created.addEventListener("click", action);
	return created;
}

/**
 * Returns a table row for each fact that has a text.
 * @param {[name: string, text: string][]} facts
 */
export function factRows(facts) {
	return facts.filter(([, text]) => text).map(([name, text]) => element("tr", "", element("th", "", name), element("td", "", text)));
}

/**
 * Returns a table whose cells know their heading, so that a phone can stack them.
 * @param {string[]} head
 * @param {HTMLElement[]} rows
 */
export function table(head, rows) {
	for (const { children } of rows) head.forEach((name, i) => children[i]?.setAttribute("data-label", name));
	return element("table", "stacks", element("thead", "", element("tr", "", ...head.map((name) => element("th", "", name)))), element("tbody", "", ...rows));
}

/**
 * @param {string} className
 * @param {(Node | string)[]} cells
 */
export function row(className, cells) {
	return element("tr", className, ...cells.map((cell) => element("td", "", cell)));
}
