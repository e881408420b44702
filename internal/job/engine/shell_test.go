package engine_test

import (
	"os/exec"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/futago/futago/internal/futago"
)

// A value is one word for the shell, whatever it contains and wherever it stands.
func TestEngine_ValuesAreNoCode(t *testing.T) {
	const command = `printf '<%s>' {{V}} "{{V}}" 'it{{V}}' "a \"{{V}}\"" "$(printf %s {{V}})" "$(printf %s "{{V}}"; echo ')')" \' {{V}}{{V}}`
	sh, err := exec.LookPath("sh")
	if err != nil {
		t.Skip(err)
	}
	rapid.Check(t, func(t *rapid.T) {
		v := rapid.StringMatching("([ -~]|[\n\tä¥])*[$`\"'\\\\;&|<>(){}*?!#~ a-z]").Draw(t, "value")
		r := newRig(t)
		r.nodes = []*futago.Node{{ID: "n"}}
		out, err := r.start(futago.JobSession{
			Unit: futago.JobUnit{
				Job:       futago.Job{ID: "u", Jobs: []futago.Job{{ID: "a", On: "n", Run: &futago.JobCommand{Command: command}}}},
				Variables: []futago.JobVariable{{Name: "V", Ask: "?"}},
			},
			Given: map[string]string{"V": v},
		})
		if err != nil {
			t.Fatal(err)
		}
		order := out.Actions[0].Order.Run
		c := exec.Command(sh, "-c", order.Command) //nolint:noctx // it ends at once
		for name, value := range order.Env {
			c.Env = append(c.Env, name+"="+value)
		}
		got, err := c.CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, got)
		}
		want := "<" + strings.Join([]string{v, v, "it" + v, `a "` + v + `"`, v, v + ")", "'", v + v}, "><") + ">"
		if string(got) != want {
			t.Fatalf("%s\nprints %q, want %q", order.Command, got, want)
		}
	})
}
