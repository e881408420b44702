package supportbundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestGroupScriptsJoinABundle(t *testing.T) {
	bin := t.TempDir()
	const journalctl = "#!/bin/sh\nif [ $1 = --field ]; then printf 'sshd\\nfutago\\nfutago/samba/mon\\n'; else echo \"$@\"; fi\n"
	if err := os.WriteFile(filepath.Join(bin, "journalctl"), []byte(journalctl), 0o700); err != nil { //nolint:gosec // a script
		t.Fatal(err)
	}
	t.Setenv("PATH", bin)
	var managers, whole bytes.Buffer
	first, second := New(&managers, time.Now()), New(&whole, time.Now())
	err := errors.Join(first.Add("a", Text("status.txt", "healthy")), first.Close(), second.Copy(&managers),
		second.Add("", GroupScripts(t.Context(), time.Unix(1000, 0))...), second.Close())
	unpacked, errUnpack := gzip.NewReader(&whole)
	if err := errors.Join(err, errUnpack); err != nil {
		t.Fatal(err)
	}
	files := tar.NewReader(unpacked)
	for _, want := range []string{"a/status.txt: healthy", "group-scripts.txt: --identifier=futago/samba/mon --since=@1000 "} {
		header, err := files.Next()
		if err != nil {
			t.Fatal(err)
		}
		content, _ := io.ReadAll(files)
		if got := header.Name + ": " + string(content); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
