package fileserver

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
)

func TestParse(t *testing.T) {
	preset := options{id: "x", target: "data", wait: time.Minute, interval: 30 * time.Second, timeout: time.Minute, retries: 5}
	with := func(change func(*options)) options {
		o := preset
		change(&o)
		return o
	}
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("from a file\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for line, want := range map[string]options{
		"x -s data":          preset,
		"x -sdata -i30 -c 5": preset,
		"x -stop7":           with(func(o *options) { o.action, o.target, o.wait = actionStop, "", 7*time.Second }),
		"x -s data -a 192.0.2.1 -u me -p secret -i 1 -c 2 -r 10000": with(func(o *options) {
			o.address, o.user, o.password, o.interval, o.retries, o.timeout = "192.0.2.1", "me", "secret", time.Second, 2, 10000*time.Second
		}),
		"x -s data -u me -passfile " + file: with(func(o *options) { o.user, o.password = "me", "from a file" }),
		"x -stop":                           with(func(o *options) { o.action, o.target = actionStop, "" }),
		"x -stop 7":                         with(func(o *options) { o.action, o.target, o.wait = actionStop, "", 7*time.Second }),
		"x -disp":                           with(func(o *options) { o.action, o.target = actionShow, "" }),
	} {
		o, err := parse(Samba, strings.Fields(line))
		if diff := cmp.Diff(want, o, cmp.AllowUnexported(options{})); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", line, err, diff)
		}
	}
	o, err := parse(NFS, strings.Fields("x -d /data -n 2050"))
	if want := with(func(o *options) { o.target, o.port = "/data", 2050 }); err != nil || o != want {
		t.Errorf("%+v, %v", o, err)
	}
	t.Setenv(PasswordVariable, "from the environment")
	if o, err := parse(Samba, strings.Fields("x -s data")); err != nil || o.password != "from the environment" {
		t.Errorf("%+v, %v", o, err)
	}
}

func TestParse_Refused(t *testing.T) {
	long := strings.Repeat("a", 256)
	for number, lines := range map[int][]string{
		msgNoID:     {"", "-s data", "-stop"},
		msgNoTarget: {"x", "x -i 5", "x -a 192.0.2.1"},
		msgBadParameter: {
			"x_y -s data", "ä -s data", long + " -s data", "x -s " + long, "x -s", "x data", "x -s data -i 0", "x -s data -i 10001", "x -s data -c many", "x -s data -r -1",
			"x -s data -n 2049", "x -d /data", "x -stop 0", "x -stop 1 2", "x -pause 1", "x -s data -stop",
		},
		msgSystem: {"x -s data -passfile /nonexistent"},
	} {
		for _, line := range lines {
			_, err := parse(Samba, strings.Fields(line))
			if m, ok := errors.AsType[*message](err); !ok || m.number != number {
				t.Errorf("%.40q: %v, want %d", line, err, number)
			}
		}
	}
	for _, line := range []string{"x -d data", "x -d /data -n 65536", "x -d /data -u me", "x -s data"} {
		if _, err := parse(NFS, strings.Fields(line)); err == nil {
			t.Errorf("%q is taken", line)
		}
	}
}

// Long messages go on in the next line, and nothing of them is lost.
func TestWrite_Lines(t *testing.T) {
	for name, text := range map[string]string{
		"words": strings.Repeat("a few words ", 60), "no blanks": strings.Repeat("x", 1000), "other letters": strings.Repeat("共有", 200), "short": "ends",
	} {
		var b strings.Builder
		write(&b, "sambamon x", &message{number: 6, text: text})
		for line := range strings.Lines(b.String()) {
			if len(line) > maxLine+1 || !utf8.ValidString(line) || !strings.HasSuffix(line, "\n") {
				t.Errorf("%s: a line of %d bytes", name, len(line))
			}
		}
		squeeze := strings.NewReplacer(" ", "", "\n", "").Replace
		if got, want := squeeze(b.String()), squeeze("sambamon x: 6 "+text); got != want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
