//go:build unsaferules

package unsaferules

import (
	"log/slog"
	"testing"
)

func TestApply_NamesRules(t *testing.T) {
	l := slog.New(slog.DiscardHandler)
	var sw struct{ R1, R2, R3 bool }
	t.Setenv(Variable, "R1,R3,Other")
	if err := Apply(&sw, "R", l); err != nil || !sw.R1 || sw.R2 || !sw.R3 {
		t.Errorf("%+v, %v", sw, err)
	}
	t.Setenv(Variable, "R4")
	if err := Apply(&sw, "R", l); err == nil {
		t.Error("a rule that does not exist is taken")
	}
}
