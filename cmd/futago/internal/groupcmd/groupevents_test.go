package groupcmd

import (
	"context"
	"log/slog"
	"os"
	"reflect"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/futago/futago/internal/config"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/controllerlink"
)

func TestGroupEventsWaitForTheController(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(time.Minute)
		var sent atomic.Int32
		events := newGroupEvents(slog.New(slog.DiscardHandler), func(context.Context, controllerlink.Report) error {
			if time.Now().Before(back) {
				return os.ErrNotExist
			}
			sent.Add(1)
			return nil
		})
		var reports sync.WaitGroup
		for range 1000 {
			reports.Go(func() { events.report(t.Context(), futago.SeverityWarning, "restarts", nil) })
		}
		reports.Wait()
		if sent.Load() != maxWaitingGroupEvents {
			t.Errorf("%d events arrived, want %d", sent.Load(), maxWaitingGroupEvents)
		}
	})
}

func TestGuardNeedsNoConfigurationFile(t *testing.T) {
	want := config.Config{DataDir: "/data"}
	want.Groups.RunDir, want.Groups.Fence = "/run/groups", "none"
	name, value, _ := strings.Cut(guardEnvironment(&want), "=")
	t.Setenv(name, value)
	got, err := guardConfig(nil, "/nonexistent")
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v and %v, want %+v", got, err, want)
	}
}
