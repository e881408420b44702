package store

import (
	"testing"

	"github.com/futago/futago/internal/replica/lost"
)

func TestLostSteps_MatchTheDeclarations(t *testing.T) {
	for _, d := range lost.Classes {
		for _, class := range d.Classes {
			hasStep := lostSteps[class] != nil
			if hasStep != (d.Effect == lost.Unknown) {
				t.Errorf("class %q has a step: %t; want one for exactly the unknown classes", class, hasStep)
			}
		}
	}
}
