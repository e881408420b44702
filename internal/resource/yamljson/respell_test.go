package yamljson_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/yamljson"
)

type respelt struct {
	Port     uint16          `json:"port"`
	Every    futago.Duration `json:"every"`
	Password futago.Secret   `json:"password"`
	Levels   []string        `json:"alert_levels" enum:"warning,critical"`
	Limits   map[string]*struct {
		Warning float64 `json:"warning"`
	} `json:"limits"`
}

func TestRespell(t *testing.T) {
	for doc, want := range map[string]string{
		`{"Port":"9","every":"5 min","password":1234}`:   `{"every":"5m0s","password":"1234","port":9}`,
		`{"alert-levels":"Warning","port":null,"add":1}`: `{"add":1,"alert_levels":["warning"],"port":null}`,
		`{"alert_levels":[]}`:                            `{"alert_levels":[]}`,
		`{"limits":{"free_bytes":{"warning":"1KiB"}}}`:   `{"limits":{"free_bytes":{"warning":1024}}}`,
		`{"port":99999}`:                                 "port: 99999 is out of range",
		`{"every":30}`:                                   "every: this value cannot be used",
		`{"limits":{"a":{"warnin":1}}}`:                  `limits.a.warnin: there is no field "warnin" here; did you mean warning?`,
	} {
		out, field, err := yamljson.Respell(json.RawMessage(doc), reflect.TypeFor[respelt](), []string{"add"})
		got := string(out)
		if err != nil {
			got = fmt.Sprint(field, ": ", err)
		}
		if !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %s, want %s", doc, got, want)
		}
	}
}

func FuzzRespell(f *testing.F) {
	f.Add(`{"Port":"9","alert_levels":[["a"]],"limits":{"a":{"warning":"1%"}}}`)
	f.Fuzz(func(t *testing.T, doc string) {
		if !json.Valid([]byte(doc)) {
			return
		}
		out, _, err := yamljson.Respell(json.RawMessage(doc), reflect.TypeFor[respelt](), nil)
		if err == nil && !json.Valid(out) {
			t.Errorf("%s became %s", doc, out)
		}
	})
}
