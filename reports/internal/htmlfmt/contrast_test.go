package htmlfmt

import (
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"

	"simulate/internal/picture"
)

// Text must be readable on every colour, light and dark: 4.5 to 1, as WCAG 2.2 asks for in success criterion 1.4.3.
func TestContrast(t *testing.T) {
	colours := map[string]string{}
	for i, theme := range []string{"light", "dark"} { // dark has what it changes
		for _, file := range []string{"page.css", "picture.css"} {
			block := regexp.MustCompile(`(?s):root \{(.*?)\}`).FindAllString(File(file), 2)[i]
			for _, c := range regexp.MustCompile(`--([a-z-]+): (#[0-9a-f]+)`).FindAllStringSubmatch(block, -1) {
				colours[c[1]] = c[2]
			}
		}
		on := map[string]string{"paper": "ink faint link ok fail", "backdrop": "text muted blocker timer lag"}
		for _, style := range picture.Styles {
			switch {
			case style.Colour == "":
			case style.Fault:
				on[style.Colour] = "on-fault"
			case style.Routine && style.Colour != "processing":
				on[style.Colour] = "muted"
			default:
				on[style.Colour] = "text"
			}
		}
		for background, texts := range on {
			for text := range strings.FieldsSeq(texts) {
				if c := contrast(colours[text], colours[background]); c < 4.5 || colours[background] == "" {
					t.Errorf("%s: %s on %s (%s) is %.1f to 1", theme, text, background, colours[background], c)
				}
			}
		}
	}
}

// contrast is that of WCAG 2.2.
func contrast(a, b string) float64 {
	x, y := luminance(a), luminance(b)
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

func luminance(colour string) float64 {
	var r, g, b uint8
	if n, _ := fmt.Sscanf(colour, "#%02x%02x%02x", &r, &g, &b); n != 3 {
		_, _ = fmt.Sscanf(colour, "#%1x%1x%1x", &r, &g, &b)
		r, g, b = 17*r, 17*g, 17*b
	}
	linear := func(c uint8) float64 {
		v := float64(c) / 255
		if v <= 0.04045 {
			return v / 12.92
		}
		return math.Pow((v+0.055)/1.055, 2.4)
	}
	return 0.2126*linear(r) + 0.7152*linear(g) + 0.0722*linear(b)
}
