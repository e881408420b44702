package configdir

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/futago/futago/internal/futago"
)

// Variable is an environment variable that exported files refer to.
type Variable struct {
	Env    string `json:"env"`
	Object string `json:"object"`
	Field  string `json:"field"`
}

// referenceWriter turns the masks of an export into references. The objects first get a token
// for each string with secrets, because a name is final only once all others are known.
// A nil referenceWriter leaves the masks.
type referenceWriter struct {
	prefix string
	places []secretPlace
}

// secretPlace is a string with one or more secrets.
type secretPlace struct {
	object, field string
	// text is the string with its masks.
	text    string
	secrets int
}

func newReferenceWriter() *referenceWriter {
	return &referenceWriter{prefix: futago.SealedPrefix + newKey()} // a futago.Secret encodes only such text
}

// add returns the token of a new place.
func (w *referenceWriter) add(p secretPlace) string {
	w.places = append(w.places, p)
	return fmt.Sprint(w.prefix, "x", len(w.places)-1, "x")
}

func (w *referenceWriter) markNodes(nodes []futago.Node) {
	for i := 0; w != nil && i < len(nodes); i++ {
		object := "nodes/" + string(nodes[i].ID)
		nodes[i], _ = nodes[i].WithSecrets(func(field string, _ futago.Secret) (futago.Secret, error) { // it never fails
			return futago.Secret(w.add(secretPlace{object, field, futago.Masked, 1})), nil
		})
	}
}

func (w *referenceWriter) markObjects(s section, objects []object) error {
	if w == nil {
		return nil
	}
	prefix, count := newKey(), 0
	mark := regexp.MustCompile(prefix + `x\d+x`)
	nextMark := func() string {
		count++
		return fmt.Sprint(prefix, "x", count, "x")
	}
	for i, o := range objects {
		before := count
		doc, err := s.markMasked(o.doc, nextMark)
		if err != nil {
			return err
		}
		if count == before {
			continue
		}
		for _, f := range stringsOf(doc) {
			p := secretPlace{object: path.Join(s.name(), o.name), field: f.label, secrets: strings.Count(f.text, prefix)}
			if p.secrets == 0 {
				continue
			}
			p.text = mark.ReplaceAllLiteralString(f.text, futago.Masked)
			if strings.Count(p.text, futago.Masked) != p.secrets { // other asterisks would be taken for secrets
				p.text, p.secrets = futago.Masked, 1
			}
			marked, _ := json.Marshal(f.text) // strings always encode
			doc = bytes.Replace(doc, marked, []byte(strconv.Quote(w.add(p))), 1)
		}
		objects[i].doc = doc
	}
	return nil
}

// reference returns the YAML of a place.
func (p secretPlace) reference(variables []Variable) string {
	var names []string
	for _, v := range variables {
		names = append(names, v.Env)
	}
	env := strings.Join(names, ", ")
	if len(names) > 1 {
		env = "[" + env + "]"
	}
	if p.text == futago.Masked {
		return "{env: " + env + "}"
	}
	return "{env: " + env + ", in: " + strconv.Quote(p.text) + "}"
}

// finish replaces the tokens in the files that will be written to dir, and returns the variables.
func (w *referenceWriter) finish(files map[string]*bytes.Buffer, dir string) []Variable {
	all := []Variable{}
	if w == nil {
		return all
	}
	var references []string
	for i, variables := range nameVariables(w.places, earlierVariables(dir)) {
		all = append(all, variables...)
		references = append(references, w.places[i].reference(variables))
	}
	token := regexp.MustCompile(w.prefix + `x(\d+)x`)
	for name, content := range files {
		files[name] = bytes.NewBuffer(token.ReplaceAllFunc(content.Bytes(), func(found []byte) []byte {
			i, _ := strconv.Atoi(string(token.FindSubmatch(found)[1])) // add has written it
			return []byte(references[i])
		}))
	}
	return all
}
