package wire_test

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/futago/futago/internal/failover/guest"
	"github.com/futago/futago/internal/failover/guest/wire"
)

const (
	record   = `{"record":{"probe":"p","severity":"err","text":"a\u001b[2Jb"},"n":1}` + "\n"
	exitLine = `[    9.5] futago_exit_0123456789abcdef: (taskstats_exit+0x0/0x3a0) last=1 tgid=93 status=9 name="a" b" parent="exe"`
)

func TestReadMessage_Resynchronises(t *testing.T) {
	for name, garbage := range map[string]string{
		"binary": "\x00\xff{", "cut off": record[:20], "empty": "{}", "too long": strings.Repeat("x", 3*wire.MaxMessage),
		"bad name": `{"record":{"probe":"../x"}}`, "bad severity": `{"record":{"probe":"p","severity":"x"}}`,
		"many values": `{"state":{"probes":[` + strings.Repeat("{},", 20_000) + `{}]}}`,
	} {
		lines := wire.NewLines(strings.NewReader(garbage+"\n\r\n"+record), wire.MaxMessage)
		if _, err := wire.ReadMessage(lines); !errors.Is(err, wire.ErrMalformed) {
			t.Errorf("%s: %v", name, err)
		}
		if m, err := wire.ReadMessage(lines); err != nil || m.Record.Text != "a [2Jb" {
			t.Errorf("after %s: %+v, %v", name, m, err)
		}
	}
}

func TestLines_LongerThanTheBuffer(t *testing.T) {
	want := strings.Repeat("0123456789", 10_000)
	if got, err := wire.NewLines(strings.NewReader(want+"\n"), wire.MaxMessage).Next(); err != nil || string(got) != want {
		t.Errorf("%d bytes, %v", len(got), err)
	}
}

func TestParseConsole(t *testing.T) {
	for line, want := range map[string]wire.ConsoleLine{
		exitLine: {Revision: "0123456789abcdef", Name: `a" b`, PID: 93, Status: 9},
		"[    9.5][    T1] Kernel panic - not syncing: why":        {Panic: "Kernel panic - not syncing: why"},
		"[    9.5] ---[ end Kernel panic - not syncing: why ]---":  {},
		"[    9.5] sshd: user Kernel panic - not syncing: unknown": {},
	} {
		if got, ok := wire.ParseConsole(line); got != want || ok != (want != wire.ConsoleLine{}) {
			t.Errorf("%s: got %+v", line, got)
		}
	}
}

func FuzzReadMessage(f *testing.F) {
	f.Add([]byte(record + `{"state":{"kernel":"\n","probes":[{"name":"p","error":"e","missing":["\u0000"]}]}}` + "\n"))
	f.Add([]byte(exitLine))
	f.Fuzz(func(t *testing.T, data []byte) {
		c, _ := wire.ParseConsole(string(data))
		texts := []string{c.Panic, c.Name}
		for lines := wire.NewLines(bytes.NewReader(data), wire.MaxMessage); ; {
			m, err := wire.ReadMessage(lines)
			if errors.Is(err, io.EOF) {
				break
			}
			if m.Record != nil {
				texts = append(texts, m.Record.Probe, m.Record.Text)
			}
			if s := m.State; s != nil {
				texts = append(texts, s.Instance, s.Boot, s.Kernel, s.Revision)
				for _, p := range s.Probes {
					texts = append(append(texts, p.Name, p.Type, p.Target, p.State, p.Revision, p.Error), p.Missing...)
				}
			}
		}
		for _, s := range texts {
			if len(s) > guest.MaxText || !utf8.ValidString(s) || strings.ContainsFunc(s, unicode.IsControl) {
				t.Errorf("unclean string %q", s)
			}
		}
	})
}
