package syslog

import (
	"slices"
	"strings"
	"testing"
)

const psu = "<11>Mar  1 10:00:00 sw9 psu: input lost"

func TestFramer_FalseCounts(t *testing.T) {
	for _, lines := range [][]string{
		{psu, "404 <1> not found", psu},
		{psu, "3 <5 items left", psu},
		{"9999999 <1>x", psu},
		{"30 <1>x", psu},
	} {
		if got := frames(&framer{max: 1000}, strings.Join(lines, "\n")+"\n", 1000, more); !slices.Equal(got, lines) {
			t.Errorf("got %q, want %q", got, lines)
		}
	}
}

func TestFramer_Silence(t *testing.T) {
	for data, want := range map[string][]string{
		psu + "\n<11>half":   {psu},
		"20 <11>half":        nil,
		"4 <1>a12 monkeys\n": {"<1>a", "12 monkeys"},
	} {
		if got := frames(&framer{max: 1000, overdue: true, silent: true}, data, 1000, more); !slices.Equal(got, want) {
			t.Errorf("%q: got %q", data, got)
		}
	}
}

func TestStream_NoLineEnd(t *testing.T) {
	m := &memory{}
	s, _ := startStream(t, StreamConfig{Appender: m})
	c := connect(t, s.Addr())
	write(t, c, psu+psu)
	m.waitFor(t, psu, psu)
	write(t, c, "<11>still open\n")
	m.waitFor(t, psu, psu, "<11>still open")
}
