package runsecrets_test

import (
	"strings"
	"testing"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/run/server/runsecrets"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimWaiverEventsHideSecretInputs(t *testing.T) {
	tasktest.Run(t, func(s *tasktest.Sim) {
		setUnit(s, `{id: u, variables: [{name: PAGE_TOKEN, type: text, ask: "?"}], jobs: [{id: a, approval: {question: "Run?"}}]}`)
		const text = "the work of u is unfinished; business day 2027-01-08, INPUTS; still owed: a; it was waived by ops"
		for inputs, want := range map[string]string{
			"API_TOKEN=hunter22, DB=shop":       "API_TOKEN=********, DB=shop",
			"DB=shop, FTP_PASSWORD=one, two":    "DB=shop, FTP_PASSWORD=********",
			"DSN=Server=db; Password=hunter22":  "DSN=********",
			"PAGE_TOKEN=page2, USE_PASSWORD=no": "PAGE_TOKEN=page2, USE_PASSWORD=no",
		} {
			events := []futago.Event{{Trap: futago.Trap{Message: strings.Replace(text, "INPUTS", inputs, 1), Own: &futago.InternalField{Topic: "work"}}}}
			s.Must(runsecrets.Finder{Replica: s.Replica()}.MaskEvents(s.Context(), events))
			if got := events[0].Trap.Message; got != strings.Replace(text, "INPUTS", want, 1) {
				s.Errorf("%s: %s", inputs, got)
			}
		}
	})
}
