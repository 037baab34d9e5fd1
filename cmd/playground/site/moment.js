// A group at one time: the latest events, the coordinator's state, who holds which partition, and the running timers.
import { element, find, row } from "./dom.js";

const maxPartitionsShown = 24; // in one row; more become a count
const maxTimers = 20;
const eventsShown = 2;

/** The nodes and the captions of the state diagram, in the order of index.html. */
const diagrams = {
	classic: {
		states: ["Empty", "PreparingRebalance", "CompletingRebalance", "Stable"],
		captions: ["first join", "join ends", "assigned", "join or leave"],
	},
	consumer: {
		states: ["Empty", "Assigning", "Reconciling", "Stable"],
		captions: ["first join", "new target", "converged", "join or leave"],
	},
};

/** States in which a member holds its partitions without consuming them. */
const halted = new Set(["paused", "stalled", "callback"]);

/**
 * Formats seconds as the reports do: 45s, 4m02s, 1h30m00s.
 * @param {number} seconds
 * @param {boolean} exact whether to keep milliseconds
 */
export function duration(seconds, exact = false) {
	const ms = exact ? Math.round(seconds * 1000) : Math.round(seconds) * 1000;
	const hours = Math.floor(ms / 3600000), minutes = Math.floor(ms / 60000) % 60, rest = ms % 60000 / 1000;
	/** @param {number} n */
	const padded = (n) => `${n < 10 ? "0" : ""}${n}`;
	if (hours) return `${hours}h${padded(minutes)}m${padded(rest)}s`;
	return minutes ? `${minutes}m${padded(rest)}s` : `${rest}s`;
}

/**
 * Counts the leading items of a sorted list that satisfy a condition.
 * @template T
 * @param {T[]} list
 * @param {(item: T) => boolean} reached
 */
function countWhile(list, reached) {
	let low = 0, high = list.length;
	while (low < high) {
		const middle = (low + high) >> 1;
		if (reached(/** @type {T} */ (list[middle]))) low = middle + 1;
		else high = middle;
	}
	return low;
}

/**
 * Counts the steps up to and including a time.
 * @param {Step[]} steps
 * @param {number} seconds
 */
export function stepsUntil(steps, seconds) {
	return countWhile(steps, (step) => step.at <= seconds);
}

/**
 * @param {Replay} replay
 * @param {Picture} picture
 * @param {number} now
 */
export function showMoment(replay, picture, now) {
	const all = replay.steps ?? [], past = all.slice(0, stepsUntil(all, now));
	const events = past.slice(-eventsShown).map(({ at, text }) =>
		element("li", at === past.at(-1)?.at ? "latest" : "", element("time", "", duration(at, true)), " ", text));
	if (now >= replay.end && replay.end < picture.end - 1) events.push(element("li", "latest", "The replay ends here, because this run has too many events."));
	find("#events", HTMLElement).replaceChildren(...events);
	showState(past.filter((step) => step.state), Boolean(all.find((step) => step.state)?.consumer), now);
	showOwners(replay, past, picture, now);
	showTimers(picture, now);
}

/**
 * @param {Step[]} transitions so far
 * @param {boolean} startsAsConsumer
 * @param {number} now
 */
function showState(transitions, startsAsConsumer, now) {
	const entered = transitions.at(-1), diagram = find("#states", SVGElement);
	const { states, captions } = entered?.consumer ?? startsAsConsumer ? diagrams.consumer : diagrams.classic;
	const from = states.indexOf(transitions.at(-2)?.state ?? ""), to = states.indexOf(entered?.state ?? "");
	diagram.querySelectorAll("[data-node]").forEach((node, i) => {
		node.classList.toggle("active", i === to);
		node.querySelector("text")?.replaceChildren(states[i] ?? "");
	});
	diagram.querySelectorAll("[data-caption]").forEach((caption, i) => caption.replaceChildren(captions[i] ?? ""));
	for (const edge of diagram.querySelectorAll("[data-edge]")) edge.classList.toggle("taken", edge.getAttribute("data-edge") === `${from} ${to}`);
	diagram.ariaLabel = find("#state", HTMLElement).textContent = entered ? `${entered.state} for ${duration(now - entered.at)}` : "The group does not exist yet.";
}

/**
 * Returns the indexes of the partitions that each member holds after some steps.
 * @param {Step[]} steps
 */
function holdings(steps) {
	/** @type {Map<string, Set<number>>} */
	const held = new Map();
	for (const { who, gains = [], loses = [], exits } of steps) {
		if (!who) continue;
		const own = !exits && held.get(who) || new Set();
		for (const index of gains) own.add(index);
		for (const index of loses) own.delete(index);
		held.set(who, own);
	}
	return held;
}

/**
 * @param {Replay} replay
 * @param {Step[]} past
 * @param {Picture} picture
 * @param {number} now
 */
function showOwners(replay, past, picture, now) {
	const partitions = replay.partitions ?? [], held = holdings(past), owners = partitions.map(() => 0);
	for (const own of held.values()) for (const index of own) owners[index] = (owners[index] ?? 0) + 1;
	const oneTopic = partitions.every(({ topic }) => topic === partitions[0]?.topic);
	/** @param {number[]} indexes */
	const chips = (indexes) => {
		if (indexes.length > maxPartitionsShown) return element("span", "partition", `${indexes.length} partitions`);
		const named = indexes.map((index) => ({ topic: "", number: 0, ...partitions[index], shared: (owners[index] ?? 0) > 1 }));
		named.sort((a, b) => a.topic.localeCompare(b.topic) || a.number - b.number);
		return element("span", "", ...named.map(({ topic, number, shared }) => Object.assign(
			element("span", shared ? "partition shared" : "partition", oneTopic ? String(number) : `${topic}-${number}`),
			{ title: `${topic}-${number}${shared ? ": another consumer also believes that it owns this partition" : ""}` })));
	};
	const blockers = (picture.lanes ?? []).filter((lane) => lane.blocks?.some(({ since, until }) => since <= now && now < until));
	const rows = (replay.members ?? []).flatMap(({ name, since, states }) => {
		const index = countWhile(since ?? [], (at) => at <= now) - 1, state = states?.[index] ?? "down";
		if (state === "down" && index <= 0) return []; // it has not started yet
		const blocks = blockers.some((lane) => lane.name === name && !lane.stale);
		const className = `${blocks ? "blocker" : ""} ${halted.has(state) ? "blocked" : ""}`;
		return row(className, [name, blocks ? `${state}, blocker` : state, chips([...held.get(name) ?? []])]);
	});
	for (const lane of blockers) if (lane.stale) rows.unshift(row("blocker", [`${lane.name} (stale)`, "blocker", ""]));
	const unowned = partitions.flatMap(({ since, deleted = Infinity }, index) => since <= now && now < deleted && !owners[index] ? index : []);
	if (unowned.length) rows.unshift(row("unowned", ["No consumer", "", chips(unowned)]));
	find("#owners", HTMLElement).replaceChildren(...rows);
}

/**
 * @param {Picture} picture
 * @param {number} now
 */
function showTimers(picture, now) {
	const running = [picture.state, ...picture.lanes ?? []].flatMap((lane) =>
		// A picture's times are rounded to the millisecond.
		(lane.timers ?? []).filter(({ since, until }) => since <= now && now <= until + 0.001).map((timer) => ({ lane, ...timer })));
	running.sort((a, b) => a.deadline - b.deadline);
	const items = running.slice(0, maxTimers).map(({ lane, name, since, deadline, expired }) => {
		const left = deadline - now, over = expired && left < 0.001;
		return element("li", "",
			element("b", "", name), ": ",
			element("span", over ? "fail" : "", over ? "expired" : `${duration(left)} left`),
			element("small", "", `${lane.name}${lane.stale ? " (stale)" : ""}`),
			Object.assign(document.createElement("progress"), { max: deadline - since || 1, value: now - since, ariaLabel: name }));
	});
	find("#timers", HTMLElement).replaceChildren(...items.length ? items : [element("li", "note", "No timeout is close to expiring.")]);
}
