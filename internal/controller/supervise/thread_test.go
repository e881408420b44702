package supervise

import "testing"

// The lines are from Linux 6.18.
func TestThread_CannotRun(t *testing.T) {
	const rest = " 0 0 0 17 1 0 0 0 0 0 0 0 0 0 0 0 0 9"
	for name, c := range map[string]struct {
		stat string
		want bool
	}{
		"sleeps":                       {"812 (futago) S 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 0 0 0 0" + rest, false},
		"waits for a disk":             {"812 (futago) D 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 0 0 0 0" + rest, false},
		"killed, sleeps":               {"812 (futago) S 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 256 0 0 0" + rest, true},
		"killed, waits for a disk":     {"812 (futago) D 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 256 0 0 0" + rest, true},
		"terminated, waits for a disk": {"812 (futago) D 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 16384 0 0 0" + rest, false},
		"killed, runs":                 {"812 (futago) R 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 256 0 0 0" + rest, false},
		"ends":                         {"812 (futago) R 1 812 812 0 -1 4194308 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 0 0 0 0" + rest, true},
		"is a zombie":                  {"812 (futago) Z 1 812 812 0 -1 4227084 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 0 0 0 0" + rest, true},
		"has a name to confuse":        {"812 (a) D 4 (b) Z) R 1 812 812 0 -1 4194304 9 0 0 0 0 0 0 0 20 0 7 0 100 1 1 1 1 1 1 0 0 256 0 0 0" + rest, false},
	} {
		th, err := parseThread(c.stat)
		if err != nil || th.threads != 7 || th.status != 9 {
			t.Errorf("%s: %+v, %v", name, th, err)
		}
		if got := th.cannotRun(); got != c.want {
			t.Errorf("%s: cannot run: %v", name, got)
		}
	}
	for _, s := range []string{"", "812 (futago) D 1", "812 (futago"} {
		if _, err := parseThread(s); err == nil {
			t.Errorf("%q is taken", s)
		}
	}
}

func TestTail(t *testing.T) {
	for _, c := range []struct {
		writes []string
		want   string
	}{
		{nil, ""},
		{[]string{"one\ntw", "o\n", "\n \n"}, "two"},
		{[]string{"one\ntwo"}, "two"},
		{[]string{"fatal error: all goroutines are asleep - deadlock!\n\ngoroutine 1 [select]:\n"}, "fatal error: all goroutines are asleep - deadlock!"},
		{[]string{"ログ\xff\n"}, "ログ"},
	} {
		var x tail
		for _, w := range c.writes {
			if n, err := x.Write([]byte(w)); n != len(w) || err != nil {
				t.Errorf("Write(%q) = %d, %v", w, n, err)
			}
		}
		if got := x.String(); got != c.want {
			t.Errorf("%q: last line %q, not %q", c.writes, got, c.want)
		}
	}
	var x tail
	for range 100 {
		_, _ = x.Write(make([]byte, 1000))
	}
	if n := len(x.String()); n > maxLine {
		t.Errorf("it keeps %d bytes", n)
	}
}
