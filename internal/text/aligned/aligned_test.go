package aligned

import (
	"fmt"
	"strings"
	"testing"
)

func TestWideCharactersTakeTwoCells(t *testing.T) {
	var out strings.Builder
	w := NewWriter(&out)
	for _, name := range []string{"NAME", "東京本社", "ﾃｽﾄ", "Büro", "\xff"} {
		fmt.Fprintf(w, "%s\t大阪\n", name)
	}
	const want = "NAME      大阪\n東京本社  大阪\nﾃｽﾄ       大阪\nBüro      大阪\n"
	if err := w.Flush(); err != nil || !strings.HasPrefix(out.String(), want+"\xff") {
		t.Errorf("got %v:\n%s", err, &out)
	}
}
