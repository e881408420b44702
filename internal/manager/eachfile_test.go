package manager_test

import (
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/cluster/member"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/test/tier"
)

var allDamage = flag.Bool("alldamage", false, "TestManager_EachFileDamaged damages each file in all three ways, not one")

// Each file of a data directory is emptied, truncated and removed in turn. The
// manager returns to FULL, or names the file and the command that repairs it.
func TestManager_EachFileDamaged(t *testing.T) {
	tier.Lab(t)
	t.Parallel()
	s := newPair(t)
	s.send(mark, futago.MemberA, futago.MemberB)
	s.recorded(futago.MemberB, mark)
	s.mustStop(futago.MemberB)
	dir, intact := s.dir(futago.MemberB), t.TempDir()
	s.must(os.CopyFS(intact, os.DirFS(dir)))
	s.must(fs.WalkDir(os.DirFS(intact), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		info, err := e.Info()
		s.must(err)
		for kind, size := range []int64{0, info.Size() / 2, -1} {
			if size == info.Size() || !*allDamage && kind != len(name)%3 {
				continue
			}
			s.must(errors.Join(os.RemoveAll(dir), os.CopyFS(dir, os.DirFS(intact))))
			if path := filepath.Join(dir, name); size < 0 {
				s.must(os.Remove(path))
			} else {
				s.must(os.Truncate(path, size))
			}
			said := s.complaint(futago.MemberB)
			if said != "" && (!strings.Contains(said, e.Name()) || !strings.Contains(said, "futago recover")) {
				t.Errorf("%s with size %d: %s", name, size, said)
			}
		}
		return nil
	}))
}

// complaint starts a manager and returns why it cannot take part, or "" once it does.
func (s *site) complaint(id futago.MemberID) (said string) {
	if _, err := member.OpenShared(s.dir(id)); err != nil {
		return err.Error()
	}
	s.start(id)
	defer s.mustStop(id)
	s.eventually("FULL, or a reason", func() error {
		st, err := s.status(id)
		if err != nil || st.Redundancy == futago.RedundancyFull {
			return err
		}
		if ms, err := s.self(id); err == nil && ms.Local.Detail != "" {
			said = strings.Join(append(st.Findings, ms.Local.Detail), "; ")
			return nil
		}
		return fmt.Errorf("%s: %v", st.Redundancy, st.Findings)
	})
	return said
}
