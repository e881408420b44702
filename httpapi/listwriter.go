package httpapi

import (
	"bytes"
	"encoding"
	"encoding/json"
	"io"
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/httpapi/internal/budget"
)

// listsInParts is the framework's JSON, except that it never holds the text of a whole list.
var listsInParts = huma.Format{Unmarshal: huma.DefaultJSONFormat.Unmarshal, Marshal: func(w io.Writer, reply any) error {
	switch reply.(type) {
	case json.Marshaler, encoding.TextMarshaler:
	default:
		list := reflect.ValueOf(reply)
		if list.Kind() == reflect.Slice && list.Len() > 1 && list.Type().Elem().Kind() != reflect.Uint8 {
			return writeList(w, list)
		}
	}
	return huma.DefaultJSONFormat.Marshal(w, reply)
}}

func writeList(w io.Writer, list reflect.Value) error {
	part, total := bytes.NewBufferString("["), 0
	for i := range list.Len() {
		if err := huma.DefaultJSONFormat.Marshal(part, list.Index(i).Addr().Interface()); err != nil {
			return err
		}
		part.Truncate(part.Len() - len("\n"))
		isLast := i == list.Len()-1
		if isLast {
			part.WriteString("]\n")
		} else {
			part.WriteString(",")
		}
		if !isLast && part.Len() < streamChunk {
			continue
		}
		total += part.Len()
		if account, isMetered := w.(*budget.Request); isMetered {
			account.Holds(int64(total) * int64(list.Len()) / int64(i+1))
		}
		if _, err := part.WriteTo(w); err != nil {
			return err
		}
	}
	return nil
}
