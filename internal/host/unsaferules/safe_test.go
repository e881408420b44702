//go:build !unsaferules

package unsaferules

import (
	"log/slog"
	"testing"
)

// That the name is not even in the binary is tested with the whole product.
func TestApply_NotInThisBinary(t *testing.T) {
	t.Setenv("FUTAGO_RULES_OFF", "R1")
	var sw struct{ R1 bool }
	if err := Apply(&sw, "R", slog.New(slog.DiscardHandler)); err != nil || sw.R1 {
		t.Errorf("%+v, %v", sw, err)
	}
}
