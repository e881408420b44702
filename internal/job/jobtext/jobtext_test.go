package jobtext

import (
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
)

// Each form prints [VALUE]. The test nests random forms in random contexts and has real
// shells run them with random values.
func TestCompile_AgainstShells(t *testing.T) {
	forms := []string{
		`printf '[%s]' {{V}}`, `printf %s "[{{V}}]"`, `printf %s '[{{V}}]'`, `x={{V}}; printf %s "[$x]"`, `printf '[%s]' $none{{V}}`,
		"cat <<E\n[{{V}}]\nE", "sed 1d <<-E\n\tit's\n\t[{{V}}]\n\tE", `printf '[%s]' ${none:-{{V}}}`, `printf %s "[${none:-{{V}}}]"`,
		"printf %s \"`printf '[%s]' {{V}}`\"", "cat <<E\n$(printf '[%s]' {{V}})\nE", `x="\{{V}}"; printf '[%s]' "${x#?}"`,
		`x="\${{V}}"; printf '[%s]' "${x#?}"`, `case {{V}} in {{V}}) printf '[%s]' {{V}};; esac`, `[ $(({{N}} + 1)) = 8 ] && printf '[%s]' {{V}}`,
	}
	contexts := []string{
		"# don't {{V}}\n@", ": <<'X'\n\"\nX\n@", "printf %s \"$(\n@\n)\"", "case a in a)\n@\n;; esac", "f() {\n@\n}; f", `: \' "'" a#b; @`, "(\n@\n)",
	}
	parts := []string{" ", "'", `"`, `\`, "*", "$(echo x)", "`", "\n", "\nE\n", ";", "a", "東", "}", "$0"}
	random := rand.New(rand.NewPCG(17, 2))
	pick := func(list []string) string { return list[random.IntN(len(list))] }
	for i := range 150 {
		command, value := forms[i%len(forms)], ""
		for range random.IntN(4) {
			command, value = strings.Replace(pick(contexts), "@", command, 1), value+pick(parts)+pick(parts)
		}
		compiled, err := compile(command, func(name string) bool { return name == "N" })
		if err != nil {
			t.Fatalf("%s: %v", command, err)
		}
		for _, shell := range []string{"sh", "bash"} { // Debian's sh is dash
			cmd := exec.CommandContext(t.Context(), shell, "-c", strings.NewReplacer("{{V}}", "V", "{{N}}", "N").Replace(compiled))
			cmd.Env = append(cmd.Environ(), "V="+value, "N=7")
			if out, err := cmd.CombinedOutput(); err != nil || strings.TrimSuffix(string(out), "\n") != "["+value+"]" {
				t.Fatalf("%s printed %q for %q, %v:\n%s", shell, out, value, err, compiled)
			}
		}
	}
}

func unit(command string) *futago.JobUnit {
	return &futago.JobUnit{Variables: []futago.JobVariable{{Name: "V", Ask: "?"}}, Run: &futago.JobCommand{Command: command}}
}

func TestCheck(t *testing.T) {
	for command, want := range map[string]string{
		"cat <<'E'\n{{V}}\nE":       "quoted delimiter",
		"cat <<\\E\n{{V}}\nE":       "quoted delimiter",
		"echo $(({{V}}))":           "arithmetic",
		"[[ {{V}} -gt 1 ]]":         "arithmetic",
		"echo ${a[{{V}}]}":          "arithmetic",
		`echo "${{V}}"`:             "right after $",
		"echo $'{{V}}'":             "shells read differently",
		"echo {{V|upper}}":          "unknown filter",
		"echo {{V|date:%Y;}}":       "unknown filter",
		"echo {{node.id|date:%Y}}":  "when the session starts",
		"echo $(({{V|raw}}))":       "",
		"ansible '{{ x | upper }}'": "",
		`if exist {{V}} (echo y)`:   "",
	} {
		if _, err := Check(unit(command)); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", command, err, want)
		}
	}
}

func FuzzCheck(f *testing.F) {
	f.Add("a[{{V}}]=1 <<E # {{V}}\n{{V|date:%Y}}\nE")
	f.Fuzz(func(t *testing.T, command string) {
		if _, err := Check(unit(command)); err != nil && futago.CodeOf(err) != futago.CodeInvalid {
			t.Error(err)
		}
	})
}
