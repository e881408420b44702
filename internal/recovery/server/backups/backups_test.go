package backups_test

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/futago/futago/internal/access/password"
	"github.com/futago/futago/internal/alert"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/recovery/backup"
	"github.com/futago/futago/internal/recovery/server/backups"
	"github.com/futago/futago/internal/resource/retention"
	"github.com/futago/futago/internal/task/tasktest"
)

func TestSimBackups(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "mount")
	tasktest.Run(t, func(s *tasktest.Sim) {
		ops, hang, busy := s.RouteAll(), atomic.Bool{}, atomic.Bool{}
		s.OnBackup(func(ctx context.Context, by futago.MemberID, passphrase string, to io.Writer) error {
			if busy.Swap(false) {
				return futago.Errorf(futago.CodeConflict, "a backup is already in progress")
			}
			if hang.Load() {
				<-ctx.Done()
			}
			w, err := backup.NewWriter(to, backup.Manifest{ClusterName: tasktest.ClusterName, ClusterID: "id", MadeBy: by, DatabaseBytes: 4096}, []byte(passphrase))
			if err == nil {
				_, _ = w.Write(make([]byte, 4096))
				err = w.Close()
			}
			return err
		})
		expect := func(p alert.Priority, text string) {
			s.Helper()
			s.Await(text, func() error {
				if list := ops.Notices("backup-failed"); len(list) == 0 || list[len(list)-1].Priority != p || !strings.Contains(list[len(list)-1].Message, text) {
					return fmt.Errorf("got %+v, want %s", list, p)
				}
				return nil
			})
		}
		files := func() (names []string) {
			entries, _ := os.ReadDir(dir)
			for _, e := range entries {
				names = append(names, e.Name())
			}
			return names
		}
		first := s.Leader().Env.Member
		s.Set(retention.BackupSchedules, `{"name":"n","directory":%q,"passphrase":"twelve letters","every":"1m","keep":2}`, dir)
		expect(alert.Warning, "failed on manager "+string(first))

		s.Kill(first)
		second := s.Leader().Env.Member
		s.Must(os.Mkdir(dir, 0o700))
		for _, name := range []string{"futago-plant-n-2-20000101T000000Z.tar.gz", "notes", ".futago-plant-n-20000101T000000Z.tar.gz.1.tmp"} {
			s.Must(os.WriteFile(filepath.Join(dir, name), nil, 0o600))
		}
		time.Sleep(time.Minute)
		expect(alert.OK, "on manager "+string(second))
		busy.Store(true)
		told := len(ops.Notices("backup-failed"))
		time.Sleep(2 * time.Minute)
		if busy.Load() || len(ops.Notices("backup-failed")) != told {
			s.Errorf("a backup that had to wait: %+v", ops.Notices("backup-failed"))
		}
		kept := files()
		var st futago.ClusterStatus
		backups.Report(s.Context(), s.Records(), &st)
		if len(kept) != 4 || kept[3] != "notes" || !strings.Contains(st.Backups[0], kept[2]) {
			s.Errorf("the directory has %q, and the status %q", kept, st.Backups)
		}

		hang.Store(true)
		time.Sleep(3 * time.Minute)
		expect(alert.Critical, "overdue")
		s.Remove(retention.BackupSchedules, "n")
		expect(alert.Removed, "removed")
	})
}

func TestDue(t *testing.T) {
	if retention.MinPassphrase != password.MinPassword {
		t.Error("a schedule accepts passphrases that a backup refuses")
	}
	s := retention.BackupSchedule{At: "02:30", TimeZone: "Europe/Berlin"}
	for last, want := range map[string]string{
		"2027-01-10T01:29:00Z": "2027-01-10T01:30:00Z",
		"2027-01-10T01:30:00Z": "2027-01-11T01:30:00Z",
		"2027-03-27T01:30:01Z": "2027-03-28T01:30:00Z", // 02:30 does not exist on that day
		"2027-03-28T01:30:00Z": "2027-03-29T00:30:00Z",
	} {
		at, _ := time.Parse(time.RFC3339, last)
		if got := s.Due(at).UTC().Format(time.RFC3339); got != want {
			t.Errorf("after %s: got %s, want %s", last, got, want)
		}
	}
}
