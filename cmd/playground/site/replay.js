// The picture and its cursor, which plays and steps through a run.
import { find, on } from "./dom.js";
import { duration, showMoment, stepsUntil } from "./moment.js";

const secondsPerWindow = 20; // of playback, for the visible part of the run
const dwellMs = 700; // on a major event
const panel = find("#replay", HTMLElement);
const slider = find("#cursor", HTMLInputElement);
const side = find("#side", HTMLSelectElement);

/** @type {PictureView | undefined} */
let view;
/** @type {Record<string, {picture: Picture, replay: Replay} | undefined>} */
let sides = {};
let now = 0, frame = 0, fresh = true, focus = [0, 0];

/** Makes the next run open on its eventful part. */
export function rewind() {
	fresh = true;
}

/**
 * @param {Run | undefined} run
 * @param {string} group
 */
function partOf(run, group) {
	const picture = run?.pictures?.find((p) => p.group === group), replay = run?.replays?.find((r) => r.group === group);
	return picture && replay && { picture, replay };
}

/**
 * @param {string} group
 * @param {Run} run
 * @param {Run | undefined} base
 */
export function showReplay(group, run, base) {
	pause();
	const before = partOf(base, group), after = partOf(run, group), container = find("#picture", HTMLElement);
	sides = { before, after };
	panel.classList.remove("used");
	panel.hidden = container.hidden = !after;
	if (!after) return;
	side.hidden = !before;
	side.value = "after";
	const pictures = before ? [{ ...before.picture, title: "Before" }, { ...after.picture, title: "After" }] : [after.picture];
	// A change that moves the eventful part out of sight needs a new window.
	const [from, to] = after.picture.focus, [left = 0, right = 0] = view?.window ?? [];
	const keepWindow = !fresh && (String(focus) === String([from, to]) || from >= left && to <= right);
	focus = [from, to];
	if (view) view.update(pictures, keepWindow);
	else view = simulatePicture.draw(container, pictures, { onCursor: seek });
	moveTo(fresh ? opening(after.picture) : now);
	fresh = false;
}

/**
 * Returns a time at which the trouble is visible: in a stuck rebalance, or just before a timer expires.
 * @param {Picture} picture
 */
function opening({ rebalances = [], lanes = [], focus: [from, to] }) {
	/** @param {{since: number, until: number}} span */
	const inFocus = ({ since, until }) => until > from && since < to;
	const expired = lanes.flatMap((lane) => lane.timers ?? []).filter((timer) => timer.expired).sort((a, b) => a.since - b.since);
	const span = rebalances.filter(inFocus).find((r) => r.stuck) ?? expired.find(inFocus) ?? rebalances.find(inFocus);
	if (!span) return from;
	const middle = (span.since + span.until) / 2;
	return span.until - span.since > 2 ? Math.round(middle) : middle;
}

/** @param {number} seconds */
function moveTo(seconds) {
	const shown = sides[side.value];
	if (!shown) return;
	now = Math.max(0, Math.min(seconds, shown.replay.end));
	view?.setCursor(now);
	slider.max = String(shown.replay.end);
	slider.valueAsNumber = now;
	slider.ariaValueText = find("#now", HTMLElement).textContent = duration(now, true);
	showMoment(shown.replay, shown.picture, now);
}

/** @param {number} seconds */
function seek(seconds) {
	pause();
	panel.classList.add("used");
	moveTo(seconds);
}

function steps() {
	return sides[side.value]?.replay.steps ?? [];
}

function pause() {
	cancelAnimationFrame(frame);
	frame = 0;
	find("#play", HTMLElement).textContent = "Play";
}

function play() {
	const shown = sides[side.value];
	if (!shown || !view) return;
	const [from, to] = view.window, speed = (to - from) / secondsPerWindow, end = Math.min(to, shown.replay.end);
	if (now >= end || now < from) moveTo(from);
	panel.classList.add("used");
	find("#play", HTMLElement).textContent = "Pause";
	let last = performance.now();
	/** @param {number} time */
	const advance = (time) => {
		if (time > last) {
			const target = Math.min(end, now + speed * Math.min(time - last, 100) / 1000), all = steps();
			const major = all.slice(stepsUntil(all, now), stepsUntil(all, target)).find((step) => step.major);
			moveTo(major?.at ?? target);
			last = time + (major ? dwellMs : 0);
		}
		if (now >= end) pause();
		else frame = requestAnimationFrame(advance);
	};
	frame = requestAnimationFrame(advance);
}

on("#play", "click", () => frame ? pause() : play());
on("#step-forward", "click", () => seek(steps()[stepsUntil(steps(), now)]?.at ?? Infinity));
on("#step-back", "click", () => seek(steps()[stepsUntil(steps(), now - 1e-7) - 1]?.at ?? 0));
on("#cursor", "input", () => seek(slider.valueAsNumber));
on("#side", "change", () => seek(now));
