package yamljson

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
)

type form struct {
	thing
	On    bool             `json:"on,omitempty"`
	At    futago.ClockTime `json:"start_at,omitempty"`
	Day   futago.Date      `json:"day,omitempty"`
	Until time.Time        `json:"until,omitzero"`
	Level []string         `json:"level,omitempty" enum:"low,high"`
}

func TestRead_AsPeopleWrite(t *testing.T) {
	for _, c := range [][2]string{
		{"\xff\xfeo\x00n\x00:\x00 \x00Y\x00", `[{"on":true}]`},
		{"\ufeffmode: |\r\n  a\r\n  b\r\n", `[{"mode":"a\nb\n"}]`},
		{"mode: \x93\x8c\x8b\x9e", `[{"mode":"東京"}]`},
		{"{\n\t\"mode\": \"\\ud842\\udfb7\\/\", \"wait\": null}", `[{"mode":"𠮷/"}]`},
		{`[{"mode":null},{"value":2}] {"value":3}`, `[{},{"value":2},{"value":3}]`},
		{"\"mode\": null\n\"value\": 2", `[{"value":2}]`},
		{"mode: ~", `line 1: YAML takes ~ for no value`},
		{"level: [null]", `line 1: YAML takes null for no value`},
		{"mode: {env: MODE}", `line 1: a secret reference is resolved only by`},
		{"{\"mode\":1,\n\"mode\":2}", `line 2: "mode" appears twice`},
		{"Start-At: 9:00\nDAY: 2027/1/11\nlevel: High", `[{"start_at":"09:00","day":"2027-01-11","level":["high"]}]`},
		{"until: 2027/1/31 6:00 +09:00", `[{"until":"2027-01-31T06:00:00+09:00"}]`},
		{"day: 1/2/2027", "line 1: this value cannot be used"},
		{"mode: a\nMode: b", `line 2: "mode" appears twice`},
		{"value: 010", `[{"value":10}]`},
		{"value: 1.5E+03", `[{"value":1500}]`},
		{"value: 1.5", `line 1: "1.5" is not a whole number`},
		{"value: 1.000", `line 1: "1.000" is not a whole number`},
		{"wait: 30d", `[{"wait":"720h0m0s"}]`},
		{"wait: 1.5 days 30 min", `[{"wait":"36h30m0s"}]`},
		{"wait: 3M", "line 1: this value cannot be used"},
		{"wait: 30", `line 1: this value cannot be used: "30" has no unit`},
		{"things:\n- &a {mode: x, value: 1}\n- # none\n- {value: 2, <<: *a}", `[{"things":[{"mode":"x","value":1},{"mode":"x","value":2}]}]`},
		{"&a {<<: *a}", "line 1: alias *a expands too far"},
		{"names:\n- # none", "line 2: the value is missing"},
		{"on:", "line 1: the value is missing"},
		{"mode:\nthings:", "[{}]"},
		{"mode: ~", "line 1: YAML takes ~ for no value"},
		{"env: {A: x,y}", `line 1: "y" has no value`},
		{"names: 東\nmode: ! test -e x", "line 2: YAML takes a leading !"},
		{"mode: !Spring27", "line 1: YAML takes a leading !"},
		{"mode: !!str 1 # hello!", `[{"mode":"1"}]`},
		{"mode: &x y", "line 1: YAML takes &x for an anchor"},
		{"mode: Rack #3", "line 1: YAML takes # for a comment"},
		{"mode: #ops", "line 1: YAML takes # for a comment"},
		{`mode: echo "a # b"`, "line 1: YAML takes # for a comment"},
		{`mode: "C:\temp"`, "line 1: in double quotes"},
		{"mode: */5 * * * *", "the file is not valid YAML or JSON: line 1: did not find expected alphabetic or numeric character; indent with spaces, and put the value in quotes"},
	} {
		list, err := Read[form]([]byte(c[0]))
		got, _ := json.Marshal(list)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.HasPrefix(string(got), c[1]) {
			t.Errorf("%q\n got %s\nwant %s", c[0], got, c[1])
		}
	}
}

// FuzzRead checks that any input is read or refused, and that any string survives Write.
func FuzzRead(f *testing.F) {
	for _, s := range []string{"<<", "\x7f", "! x", "\ta\n", "a\r\nb", `C:\t`, "C:\t", "{a: [1, *b]}", `{"mode":1}`} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if _, err := Read[form]([]byte(s)); err != nil && futago.CodeOf(err) != futago.CodeInvalid {
			t.Fatal(err)
		}
		var b bytes.Buffer
		if err := Write(&b, []thing{{Env: map[string]string{s: s}}}); err != nil {
			t.Fatal(err)
		}
		if got, err := ReadOne[thing](b.Bytes()); utf8.ValidString(s) && (err != nil || got.Env[s] != s) {
			t.Fatalf("got %q, %v from\n%s", got.Env, err, &b)
		}
	})
}
