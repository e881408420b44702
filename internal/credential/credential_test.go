package credential

import "testing"

func TestConnectionStringsInEnv(t *testing.T) {
	for text, want := range map[string]string{
		"host=x password=s3cret-1 user=a":   "s3cret-1",
		"host=x password='two words' a=b":   "'two words'",
		"Server=x;Uid=a;Pwd=s3cret-2;Tls=1": "s3cret-2",
		"host=x password={{PW}}":            "",
		"-Xmx1g nopassword=visible":         "",
	} {
		got := ""
		for _, s := range In("env", "DSN", text) {
			got += text[s.Start:s.End]
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
