// A scenario in a link is gzip in URL-safe base64.

const maxBytes = 256 << 10;
export const maxLines = 20000;

/** @param {string} text */
export async function encode(text) {
	const bytes = await new Response(new Blob([text]).stream().pipeThrough(new CompressionStream("gzip"))).arrayBuffer();
	const binary = Array.from(new Uint8Array(bytes), (byte) => String.fromCharCode(byte)).join("");
	return btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
}

/** @param {string} encoded */
export async function decode(encoded) {
	let text = "";
	try {
		const binary = atob(encoded.replaceAll("-", "+").replaceAll("_", "/"));
		let offset = 0;
		// Small pieces, because each is inflated in full before the size can be checked.
		const reader = new ReadableStream({
			pull(stream) {
				if (offset >= binary.length) stream.close();
				else stream.enqueue(Uint8Array.from(binary.slice(offset, offset += 1024), (c) => c.charCodeAt(0)));
			},
		}).pipeThrough(new DecompressionStream("gzip")).pipeThrough(new TextDecoderStream()).getReader();
		while (text.length <= maxBytes) {
			const { done, value } = await reader.read();
			if (done) break;
			text += value;
		}
	} catch (cause) {
		throw new Error("This link is damaged or incomplete. Ask for it again, or pick a scenario.", { cause });
	}
	if (text.length > maxBytes || text.split("\n").length > maxLines) {
		throw new Error("The scenario in this link is too large for the browser. Use the simulate command.");
	}
	return text;
}
