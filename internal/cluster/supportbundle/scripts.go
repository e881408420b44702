package supportbundle

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"
)

const (
	// scriptPrefix begins the identifier under which the scripts of a group's resource write to the journal.
	scriptPrefix = "futago/"
	// maxScriptLines keeps the newest lines of a script that writes a lot.
	maxScriptLines = "20000"
	journalTimeout = 20 * time.Second
)

// GroupScripts is the journal of the scripts of this host's failover groups. It is empty if the
// journal has none, or the caller may not read it.
func GroupScripts(ctx context.Context, since time.Time) []Source {
	journalctl := func(w io.Writer, args ...string) error {
		ctx, cancel := context.WithTimeout(ctx, journalTimeout)
		defer cancel()
		cmd := exec.CommandContext(ctx, "journalctl", append(args, "--quiet", "--no-pager")...)
		cmd.Stdout = w
		return cmd.Run()
	}
	var identifiers strings.Builder
	_ = journalctl(&identifiers, "--field", "SYSLOG_IDENTIFIER") // a host may have no journal
	var selection []string
	for line := range strings.Lines(identifiers.String()) {
		if strings.HasPrefix(line, scriptPrefix) {
			selection = append(selection, "--identifier="+strings.TrimSpace(line))
		}
	}
	if selection == nil {
		return nil
	}
	selection = append(selection, fmt.Sprintf("--since=@%d", since.Unix()), "--lines="+maxScriptLines, "--reverse", "--utc", "--output=short-iso-precise")
	return []Source{{"group-scripts.txt", func(w io.Writer) error { return journalctl(w, selection...) }}}
}

// Copy adds the files of another archive unchanged.
func (a *Archive) Copy(r io.Reader) error {
	unpacked, err := gzip.NewReader(r)
	if err != nil {
		return err
	}
	from := tar.NewReader(unpacked)
	for {
		header, err := from.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if err := a.tar.WriteHeader(header); err != nil {
			return err
		}
		if _, err := io.CopyN(a.tar, from, header.Size); err != nil {
			return err
		}
	}
}
