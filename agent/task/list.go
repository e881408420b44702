package task

import (
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"runtime"

	"github.com/futago/futago/internal/futago"
)

// Files go to the managers in parts, each under its own SHA-256, and then a list of them
// all. So whatever breaks off costs one part, and a part that came twice is there once. The
// managers do not look into the list.
const listPart = "list"

// list is what a transfer consists of.
type list struct {
	Files []file `json:"files"`
}

type file struct {
	Name  string   `json:"name"` // without a directory
	Size  int64    `json:"size"`
	Mode  uint32   `json:"mode"` // permissions
	Sum   string   `json:"sum"`  // SHA-256 of the whole, in hex
	Parts []string `json:"parts,omitempty"`
	// RawName replaces Name if the name is not UTF-8. Older agents refuse the empty Name.
	RawName []byte `json:"raw_name,omitempty"`
}

// check refuses names that lead elsewhere: the list is what another host says.
func (f *file) check() error {
	if runtime.GOOS == "windows" && f.RawName != nil || !filepath.IsLocal(f.Name) || filepath.Base(f.Name) != f.Name || f.Name == "." {
		return futago.Errorf(futago.CodeInvalid, "%q is not a valid file name on this host", f.Name).WithAction("rename it on the source host")
	}
	return nil
}

// partPath is where the managers have a part for a run.
func partPath(run, part string) string { return "/agent/v1/files/" + url.PathEscape(run) + "/" + part }

// link is the way to the managers for one task.
type link struct {
	Managers
	e    Env
	said string
}

func newLink(e Env) (*link, error) {
	m, err := e.Managers()
	return &link{Managers: m, e: e}, err
}

// again tells why it takes longer, each reason once in a row.
func (l *link) again(err error) {
	if text := err.Error(); text != l.said {
		l.said = text
		fmt.Fprintln(l.e.Stderr, "tried again:", text)
	}
}

func (l *link) get(ctx context.Context, part string, buf []byte) ([]byte, error) {
	n, err := l.Get(ctx, partPath(l.e.Run, part), buf, l.again)
	return buf[:n], err
}
