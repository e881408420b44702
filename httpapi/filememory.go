package httpapi

import (
	"bytes"
	"encoding/json"
	"mime"
	"net/http"

	"github.com/futago/futago/internal/resource/yamljson"
)

// The memory of a table that is read.
const (
	perRow  = 256
	perCell = 48
)

// draftCopies is how much more a draft takes than a file, because the console also writes it as YAML.
const draftCopies = 5

// fileMemory estimates what parsing a request's YAML or CSV takes. It is 0 for the routes that have neither.
func fileMemory(route string, r *http.Request, body []byte) int64 {
	switch route {
	case "put-repository":
		form, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")) // the route reports a wrong one
		if form == formCSV {
			return tableMemory(body)
		}
		return yamljson.Measure(body).Memory()
	case "/schedule/preview":
		return textMemory(r.URL.Query().Get("schedule"))
	case previewPath, "/config/yaml":
		var draft struct {
			YAML  string          `json:"yaml"`
			Text  string          `json:"text"`
			Unit  json.RawMessage `json:"unit"`
			Value json.RawMessage `json:"value"`
		}
		_ = json.NewDecoder(bytes.NewReader(body)).Decode(&draft) // the page reports a wrong one
		return draftCopies * (textMemory(draft.YAML) + textMemory(draft.Text) + yamljson.Measure(draft.Unit).Memory() + yamljson.Measure(draft.Value).Memory())
	}
	return 0
}

func textMemory(text string) int64 { return yamljson.Measure([]byte(text)).Memory() }

func tableMemory(table []byte) (memory int64) {
	for _, c := range table {
		switch c {
		case '\n', '\r':
			memory += perRow
		case ',', ';', '\t', '|':
			memory += perCell
		}
	}
	return memory
}
