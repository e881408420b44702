package console

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/yamljson"
	"github.com/futago/futago/internal/site/kinds"
	"github.com/futago/futago/internal/site/kinds/forms"
)

// hasYAML reports whether a kind's form has a YAML tab. The conversion would mask the secrets
// of nodes and users, and read the times of silences in the manager's zone.
func hasYAML(k resource.Kind) bool {
	return slices.Contains(forms.Kinds(), k) && k != kinds.Nodes && k != kinds.Users && k != alert.Silences
}

// conversion is a draft of an object as JSON or as YAML.
type conversion struct {
	Value json.RawMessage `json:"value,omitempty"`
	Text  string          `json:"text,omitempty"`
	Error string          `json:"error,omitempty"`
}

// convertYAML returns a draft in its other form. It reads and stores no configuration.
func convertYAML(w http.ResponseWriter, r *http.Request, _ Caller) error {
	k := kindOf(r.URL.Query().Get("kind"))
	if !hasYAML(k) {
		return futago.Errorf(futago.CodeNotFound, "this kind has no YAML form")
	}
	_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(formTimeout)) // every real connection has deadlines
	var draft conversion
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, resource.MaxObjectBytes)).Decode(&draft)
	if err == nil {
		draft, err = draft.convert(k.Type())
	}
	if err != nil {
		draft = conversion{Error: err.Error()}
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	return json.NewEncoder(w).Encode(draft)
}

func (c conversion) convert(t reflect.Type) (conversion, error) {
	text, list := []byte(cmp.Or(string(c.Value), c.Text)), reflect.New(reflect.SliceOf(t)).Elem()
	if err := yamljson.ReadList(text, list); err != nil {
		return c, err
	} else if list.Len() != 1 {
		return c, errors.New("the text must define exactly one object")
	} else if textBytes(list) > resource.MaxObjectBytes { // aliases can repeat a long string
		return c, errors.New("the object is larger than 1 MiB")
	}
	doc, err := json.Marshal(list.Index(0).Interface())
	if err != nil || c.Value == nil {
		return conversion{Value: doc}, err
	}
	var b strings.Builder
	err = yamljson.Write(&b, []json.RawMessage{doc})
	return conversion{Text: b.String()}, err
}

// textBytes is the length of all strings in a value.
func textBytes(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.String:
		return v.Len()
	case reflect.Pointer:
		return textBytes(v.Elem())
	case reflect.Struct:
		for _, field := range v.Fields() {
			n += textBytes(field)
		}
	case reflect.Map, reflect.Slice:
		for key, item := range v.Seq2() {
			n += textBytes(key) + textBytes(item)
		}
	default:
	}
	return n
}
