package clientconfig

import (
	"bytes"
	"encoding/json"
	"errors"
	"strconv"
	"strings"

	"github.com/tailscale/hujson"

	"simulate/sim/scenario"
)

// maxCommentedBrackets bounds the recursion of hujson, which has no depth limit.
const maxCommentedBrackets = 10_000

// json reads an object, flat.
func (r *reader) json() []entry {
	if bytes.Count(r.text, []byte("["))+bytes.Count(r.text, []byte("{")) <= maxCommentedBrackets {
		// Comments and trailing commas become spaces. hujson's errors are not shown, because they quote values.
		if plain, err := hujson.Standardize(append(bytes.Clone(r.text), '\n')); err == nil {
			r.text = plain[:len(r.text)]
		}
	}
	var syntax *json.SyntaxError
	if err := json.Unmarshal(r.text, new(json.RawMessage)); errors.As(err, &syntax) {
		problem := scenario.Quote(err.Error())
		if strings.HasPrefix(err.Error(), "invalid escape sequence") { // the rest quotes a value, which may be a secret
			problem = `invalid escape sequence in a string; write a backslash as \\`
		}
		r.wrong(min(max(int(syntax.Offset)-1, 0), len(r.text)), "not JSON: %s", problem)
		return nil
	}
	j := &jsonReader{reader: r, decoder: json.NewDecoder(bytes.NewReader(r.text))}
	j.decoder.UseNumber()
	err := j.value("", 0, 0)
	switch {
	case err != nil:
		r.wrong(int(j.decoder.InputOffset()), "%s", err)
		return nil
	case len(j.entries) == 0:
		r.wrong(0, `expected a JSON object of consumer settings, such as {"group.id": "orders"}`)
	}
	return j.entries
}

// jsonReader walks through the tokens of a text that is JSON: of one that is none, the decoder's tokens do not say where
// it is wrong.
type jsonReader struct {
	reader  *reader
	decoder *json.Decoder
	entries []entry
}

// value reads one value, whose key stands at the offset.
func (j *jsonReader) value(key string, offset, depth int) error {
	token, err := j.decoder.Token()
	switch {
	case err != nil:
		return err
	case depth > mostDepth:
		return errors.New("the nesting is too deep")
	}
	add := func(value string) { j.entries = append(j.entries, entry{spelled: key, value: value, offset: offset}) }
	switch token := token.(type) {
	case json.Delim:
		return j.inside(token, key, offset, depth)
	case string:
		add(token)
	case json.Number:
		add(token.String())
	case bool:
		add(strconv.FormatBool(token))
	}
	return nil
}

// inside reads the parts of an object or a list.
func (j *jsonReader) inside(open json.Delim, key string, offset, depth int) error {
	if open == '[' {
		return j.list(key, offset, depth)
	}
	for j.decoder.More() {
		at := skip(j.reader.text, int(j.decoder.InputOffset()), len(j.reader.text), " \t\r\n,")
		token, err := j.decoder.Token()
		if err != nil {
			return err
		}
		name, _ := token.(string)
		if err := j.value(below(key, name), at, depth+1); err != nil {
			return err
		}
	}
	_, err := j.decoder.Token()
	return err
}

func (j *jsonReader) list(key string, offset, depth int) error {
	for i := 0; j.decoder.More(); i++ {
		if err := j.value(below(key, "["+strconv.Itoa(i)+"]"), offset, depth+1); err != nil {
			return err
		}
	}
	_, err := j.decoder.Token()
	return err
}
