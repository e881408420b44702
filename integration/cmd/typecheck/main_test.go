package main

import (
	"os"
	"strings"
	"testing"
)

func TestCheck(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"go.mod":       "module example\ngo 1.27\n",
		"p.go":         "package p\nimport \"unicode/utf8\"\nfunc F() int { return utf8.UTFMax }",
		"p_test.go":    "package p\nfunc g() string { return F() }",
		"p_windows.go": "package p\nfunc h() { missing() }",
	} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct{ system, args, want string }{
		{"linux", ".", ""},
		{"linux", "-test .", "p_test.go:2:"},
		{"windows", ".", "p_windows.go:2:"},
	} {
		t.Setenv("GOOS", c.system)
		problems, err := check(t.Context(), strings.Fields(c.args))
		got := strings.Join(problems, "\n")
		if err != nil || (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s on %s: %q, %v; want %q", c.args, c.system, got, err, c.want)
		}
	}
}
