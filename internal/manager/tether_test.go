package manager_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/futago/futago/internal/client"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

// While a manager starts, its controller goes on by the settings that it has: traps
// are received and read by them all the time.
func TestTether_SettingsOutliveTheManager(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	l := s.leader(futago.MemberA)
	const mark = "192.0.2.77"
	s.must(s.client(l, func(c *client.Client) error {
		var set map[string]any
		if err := c.Get(t.Context(), "/api/v1/settings/intake", nil, &set); err != nil {
			return err
		}
		set["sources"] = []futago.SourceRule{{Source: netip.MustParsePrefix(mark + "/32"), Charset: "euc-jp"}}
		return c.Do(t.Context(), http.MethodPut, "/api/v1/settings/intake", newKey(), set, nil)
	}))
	path := filepath.Join(s.dir(l), controllerlink.SettingsFile)
	known := func() error {
		b, err := os.ReadFile(path)
		if err == nil && !bytes.Contains(b, []byte(mark)) {
			err = errors.New("the controller does not have the settings")
		}
		return err
	}
	s.eventually("the settings", known)
	s.mustStop(l)
	s.start(l)
	s.eventually("the end of the start", func() error {
		s.must(known())
		_, err := s.self(l)
		return err
	})
	s.awaitWord(l, futago.RedundancyFull)
	s.must(known())
}

// A leader whose controller hangs hands over as soon as there is somebody to take it, and
// not only in the moment when it notices.
func TestTether_ControllerHangs(t *testing.T) {
	t.Parallel()
	s := newPair(t)
	l := s.leader(futago.MemberA)
	s.mustStop(l.Peer())
	s.awaitWord(l, futago.RedundancyNoSpare)
	lives, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		s.running[l].in.Load().m.Abandoned(t.Context(), lives)
	}()
	s.eventually("a handover to nobody", func() error {
		if !strings.Contains(s.running[l].log.String(), "this manager still leads without its controller") {
			return errors.New("not tried")
		}
		return nil
	})
	s.start(l.Peer())
	s.eventually("the other one leads", func() error {
		if st, err := s.status(l.Peer()); err != nil || st.Leader != l.Peer() {
			return fmt.Errorf("%q leads, %w", st.Leader, err)
		}
		return nil
	})
	close(lives)
	<-ended
}
