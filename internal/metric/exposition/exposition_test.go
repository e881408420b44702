package exposition

import (
	"fmt"
	"strings"
	"testing"
)

func format(s *Sample) string {
	text := fmt.Sprintf("%s{%s} %v", s.Name, s.Labels.Append(nil), s.Value)
	if s.Timed {
		text += fmt.Sprint(" @", s.Time)
	}
	return text + ";"
}

// read also checks that packing keeps what was parsed.
func read(t *testing.T, text, contentType string) (string, error) {
	t.Helper()
	var p Packer
	var parsed, unpacked string
	err := Parse(text, contentType, func(s *Sample) error {
		parsed += format(s)
		return p.Add(s)
	})
	if err != nil {
		return "", err
	}
	if err := p.Packed.Each(func(s *Sample) error { unpacked += format(s); return nil }); err != nil || unpacked != parsed {
		t.Fatalf("%q: parsed %q, but unpacked %q (%v)", text, parsed, unpacked, err)
	}
	return parsed, nil
}

const openMetrics = "application/openmetrics-text; version=1.0.0"

var pages = []struct{ text, kind, want string }{
	{"# HELP a b\n# TYPE a counter\n\na 1\na:b{z=\"1\",b=\"\",} -2.5e3 1700\n", "", `a{} 1;a:b{b="",z="1"} -2500 @1700;`},
	{"\uFEFF  a { x = \"1\" , y=\"}\" }\t+Inf\r\nb NaN", "text/plain", `a{x="1",y="}"} +Inf;b{} NaN;`},
	{`a{p="C:\\d \"日本\"\n\t"} 1`, "", `a{p="C:\\d \"日本\"\n\\t"} 1;`},
	{`{"a.b","c d"="1"} 1` + "\n" + `{__name__="e"}2 -5`, "", `a.b{"c d"="1"} 1;e{} 2 @-5;`},
	{"a_total{x=\" # \"} 1 1.5 # {id=\"7\"} 3 9\nb 2 # {} 1\n# EOF\n", openMetrics, `a_total{x=" # "} 1 @1500;b{} 2;`},
	{"a 1\n", openMetrics, "# EOF"},
	{"a 1\n<html>", "", "line 2: it is not a metric name"},
	{"OK", "", "not a metric name"},
	{`{"status":"ok"}`, "", "closing brace"},
	{`a{x="1",x="2"} 1`, "", "twice"},
	{`a{x="1} 1`, "", "closing quote"},
	{`a{x=1} 1`, "", "double quotes"},
	{`a{"b"} 1`, "", "two metric names"},
	{`{x="1"} 1`, "", "no metric name"},
	{"a 1,5", "", "not a number"},
	{"a 0x1p3", "", "not a number"},
	{"a 1 1.5", "", "timestamp"},
	{"a{x=\"\xff\"} 1", "", "UTF-8"},
	{`a{x="` + strings.Repeat("x", MaxSeriesBytes) + `"} 1`, "", "exceed"},
}

func TestParse(t *testing.T) {
	for _, c := range pages {
		if got, err := read(t, c.text, c.kind); got != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
			t.Errorf("%.80q: got %q, %v, want %q", c.text, got, err, c.want)
		}
	}
}

func TestMerge(t *testing.T) {
	target := FromMap(map[string]string{"instance": "i", "job": "j", "node": "n"})
	for _, c := range []struct {
		own   string
		honor bool
		want  string
	}{
		{`k="1"`, false, `instance="i",job="j",k="1",node="n"`},
		{`exported_job="a",instance="",job="b"`, false, `exported_exported_job="b",exported_job="a",instance="i",job="j",node="n"`},
		{`instance="",job="b",node="0"`, true, `job="b",node="0"`},
	} {
		own, err := ParseLabels(nil, c.own)
		if got := string(own.Merge(target, c.honor).Without("").Append(nil)); err != nil || got != c.want {
			t.Errorf("%s: got %s, %v", c.own, got, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, c := range pages[:len(pages)-1] {
		f.Add(c.text, c.kind)
	}
	f.Fuzz(func(t *testing.T, text, kind string) {
		_, _ = read(t, text, kind)
		_ = Packed(text).Each(func(*Sample) error { return nil })
	})
}
