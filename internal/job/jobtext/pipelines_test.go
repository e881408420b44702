package jobtext_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/job/jobtext"
)

// Each script is refused with the line to write. With that line it is accepted, and gives the result that its author has meant.
func TestBrokenPipesAreRefusedWithALineThatWorks(t *testing.T) {
	for _, test := range []struct{ script, command, instead, output string }{
		{"if seq 999999 | grep -q 1; then echo found; fi", "grep -q 1", "grep 1 >/dev/null", "found"},
		{"seq 999999 | grep -Eqx 'a|1' && echo found", "grep -Eqx 'a|1'", "grep -Ex 'a|1' >/dev/null", "found"},
		{"seq 999999 | grep --quiet a || echo none", "grep --quiet a", "grep a >/dev/null", "none"},
		{"seq 999999 | head -1", "head -1", "sed -n 1,1p", "1"},
		{"seq 999999 | head | tail -1", "head", "sed -n 1,10p", "10"},
		{"first=\"$(seq 999999 | cat | head -n 1)\"\necho $first", "head -n 1", "sed -n 1,1p", "1"},
		{"seq 999999 | head -c 1", "head -c 1", "{ head -c 1 && cat >/dev/null; }", "1"},
		{"seq 999999 | grep -m1 2", "grep -m1 2", "{ grep -m1 2 && cat >/dev/null; }", "2"},
		{"seq 999999 | sed 1q", "sed 1q", "{ sed 1q && cat >/dev/null; }", "1"},
		{"seq 999999 | awk '{ print; exit }'", "awk '{ print; exit }'", "{ awk '{ print; exit }' && cat >/dev/null; }", "1"},
		{"yes | sh -c 'read a; echo $a'", "yes", "{ yes || true; }", "y"},
	} {
		list := jobtext.BrokenPipes("a", test.script)
		if len(list) != 1 || !strings.Contains(fact.Text(list[0]), "write `"+test.instead+"` for `"+test.command+"`") {
			t.Errorf("%s: got %v", test.script, list)
			continue
		}
		corrected := strings.Replace(test.script, test.command, test.instead, 1)
		if list := jobtext.BrokenPipes("a", corrected); list != nil {
			t.Errorf("%s: %s", corrected, fact.Text(list[0]))
		}
		out, err := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", corrected).Output()
		if err != nil || strings.TrimSpace(string(out)) != test.output {
			t.Errorf("%s: printed %q: %v", corrected, out, err)
		}
	}
}

func TestHarmlessPipelinesAreAccepted(t *testing.T) {
	for _, script := range []string{
		"dump | gzip >f",
		"grep -q x file && head -1 file | wc -c",
		"ls | head -1 || true",
		"first=$(ls | head -1) || :",
		`echo "newest: $(ls -t | head -1)"`,
		`export FIRST=$(ls | head -1)`,
		`for f in $(ls | head -3); do echo $f; done`,
		`[[ -n $(ls | head -1) ]]`,
		"while read f; do :; done < <(ls | head)",
		"{ tail -f log || test $? = 141; } | grep -q ready",
		"set +o pipefail\nls | head",
		"ls | head -n -1",
		"ls | grep -e -equal -- -q",
		"ls | sed 's/a/q/; s/faq/b/'",
		"ls | awk '/x/ { n++ } END { if (n) exit }'",
		"ls | awk '/x/ { exit 1 }'",
		"ssh db 'ls | head'",
		"echo {{NAME|raw}} # | head",
	} {
		if list := jobtext.BrokenPipes("a", script); list != nil {
			t.Errorf("%s: %s", script, fact.Text(list[0]))
		}
	}
}

func FuzzBrokenPipes(f *testing.F) {
	f.Add("a=`yes | grep -iq {{X}} 2>&1 | head -1`")
	f.Fuzz(func(_ *testing.T, script string) { jobtext.BrokenPipes("a", script) })
}
