package hostchecks

import (
	"fmt"
	"testing"
)

func TestPerformanceDataIsNotReadInPart(t *testing.T) {
	for text, values := range map[string]int{"1m30s": 0, "0xFF": 0, "1:30": 0, "1'000": 0, "1m3": 1, "1ms": 1, "2x": 1, "1;1:30": 1} {
		if got := parseNagios(output{stdout: "OK|t=" + text}); len(got.Values) != values {
			t.Errorf("%s: got %+v", text, got.Values)
		}
	}
}

func TestStrayTokenMakesAValueUnreadable(t *testing.T) {
	for want, texts := range map[string][]string{
		"[]":                    {"x=1 000", "x=1 000;5;9", "x=1\t234,5MB", "x=1\u00a0000", "x=1\u202f000", "x=1’000", "x=1 .5", "x=1 e3", "x=1 million", "x=1m 30s", "x=1 h 30 min"},
		"[x=1]":                 {"x=1 \r", "x=1 ms", "x=1 MB;5;9", "x=1 ;5;9", "x=1;5 000", "x=1ms (cached)", "x=1 |", "x=1\n000", "x=1 y=2 000"},
		"[y=2]":                 {"x=1 000 'y'=2", "x=1 5 'y'=2", "x=1 000;5;9 y=2", "x=1 000\n|y=2"},
		"[000 y=2]":             {"x=1 000 y=2"},
		"[30s y=2]":             {"x=1m 30s y=2"},
		"[x=1 free space=2]":    {"x=1 free space=2", "x=1 'free space'=2", "x=1, free space=2"},
		"[x=1 15 min load=2]":   {"x=1 15 min load=2"},
		"[x=1 404=2]":           {"x=1 404=2"},
		"[x=1 192.0.2.1 rta=2]": {"x=1 192.0.2.1 rta=2"},
		"[x=1 404 errors=2]":    {"x=1 '404 errors'=2", "x=1;; 404 errors=2", "x=1c 404 errors=2"},
	} {
		for _, text := range texts {
			if got := fmt.Sprint(parseNagios(output{stdout: "OK|" + text}).Values); got != want {
				t.Errorf("%q: got %s, want %s", text, got, want)
			}
		}
	}
	for _, text := range []string{"x,1 000", "x,1\u00a0000", "x,1 k"} {
		if r, err := parseValues(text); err == nil {
			t.Errorf("%q: got %+v", text, r)
		}
	}
}

func TestUnreadableLineHidesNoOtherItem(t *testing.T) {
	r, err := parseValues("orders,9000\nrefunds,\nwarning: slow")
	var got []string
	for _, item := range r {
		got = append(got, fmt.Sprint(item.Key, " ", item.Outcome, item.Values))
	}
	if err != nil || fmt.Sprint(got) != "[orders [value=9000] refunds no-data[] line 3 no-data[]]" {
		t.Errorf("got %q, %v", got, err)
	}
	if previous := subtract(r, nil); len(previous) != 1 || r[1].Outcome != "no-data" {
		t.Errorf("with delta: %v and %+v", previous, r)
	}
}
