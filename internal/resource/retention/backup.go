package retention

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// MinPassphrase is password.MinPassword. Apply imports this package, and must not import that one.
const MinPassphrase = 12

const (
	defaultKeep = 7
	maxKeep     = 1000
)

// BackupSchedule has the leader write backups into a directory of its host.
type BackupSchedule struct {
	Name       string          `json:"name"`
	Directory  string          `json:"directory" doc:"Must exist on both managers' hosts. The leader writes to its own."`
	Passphrase resource.Secret `json:"passphrase" doc:"Encrypts the cluster's keys in each file. Keep a copy elsewhere."`
	Every      futago.Duration `json:"every,omitempty" doc:"1m to 744h. Default 24h."`
	At         string          `json:"at,omitempty" doc:"The time of day, HH:MM, if every is whole days."`
	TimeZone   string          `json:"time_zone,omitempty" doc:"The time zone of at, such as Asia/Tokyo. Default: the site's."`
	Keep       int             `json:"keep,omitempty" doc:"The number of files that stay in the directory. Default 7."`
	Disabled   bool            `json:"disabled,omitempty"`
}

// BackupSchedules is the declared kind. A backup contains everything, so only admins may place one.
var BackupSchedules = resource.Declare(resource.Declaration[BackupSchedule]{
	Name: "backup-schedule", Plural: "backup-schedules", Class: "backup schedule", Write: futago.RoleAdmin, Limit: 8,
	Doc:      "A backup schedule has the leader write backups into a directory of its host, and delete the oldest.",
	Example:  "name: nightly\ndirectory: /mnt/backup\npassphrase: at least twelve characters\nat: \"02:30\"\ntime_zone: Asia/Tokyo\nkeep: 14",
	Validate: (*BackupSchedule).validate,
	Columns:  []string{"directory", "every", "at", "keep"},
	Row: func(s *BackupSchedule) []string {
		every := s.Interval().String()
		if s.Disabled {
			every = "disabled"
		}
		return []string{s.Directory, every, strings.TrimSpace(s.At + " " + s.TimeZone), fmt.Sprint(s.Kept())}
	},
})

// Interval returns Every or its default.
func (s *BackupSchedule) Interval() time.Duration { return cmp.Or(s.Every.D(), Day) }

// Kept returns Keep or its default.
func (s *BackupSchedule) Kept() int { return cmp.Or(s.Keep, defaultKeep) }

func (s *BackupSchedule) validate() error {
	_, errAt := time.Parse("15:04", s.At)
	_, errZone := zone.Load(cmp.Or(s.TimeZone, "UTC"))
	switch p := string(s.Passphrase); {
	case !path.IsAbs(s.Directory) || len(s.Directory) > 500 || strings.ContainsAny(s.Directory, "\x00\r\n"):
		return errors.New("directory: must be an absolute path of at most 500 bytes")
	case utf8.RuneCountInString(p) < MinPassphrase || len(p) > 1000:
		return fmt.Errorf("passphrase: needs at least %d characters and at most 1000 bytes, because a backup without it loses every secret", MinPassphrase)
	case p != strings.TrimSpace(p) || strings.ContainsAny(p, "\r\n"):
		return errors.New("passphrase: must be one line without spaces at its ends, as futago restore reads it")
	case s.Interval() < time.Minute || s.Interval() > 31*Day:
		return errors.New("every: must be between 1m and 744h")
	case s.At != "" && errAt != nil:
		return fmt.Errorf("at: %.20q is not a valid time of day, such as 02:30", s.At)
	case s.At != "" && s.Interval()%Day != 0:
		return errors.New("at: needs every to be a multiple of 24h")
	case s.At == "" && s.TimeZone != "":
		return errors.New("time_zone: needs at")
	case errZone != nil:
		return fmt.Errorf("time_zone: %.64q is not a known time zone", s.TimeZone)
	case s.Keep < 0 || s.Keep > maxKeep:
		return fmt.Errorf("keep: must be between 1 and %d", maxKeep)
	}
	return nil
}

// Due returns when the backup after one that started at last is due.
func (s *BackupSchedule) Due(last time.Time) time.Time {
	at, errAt := time.Parse("15:04", s.At)
	place, errZone := zone.Load(cmp.Or(s.TimeZone, "UTC"))
	if errAt != nil || errZone != nil {
		return last.Add(s.Interval())
	}
	year, month, day := last.In(place).Date()
	on := func(day int) time.Time { return time.Date(year, month, day, at.Hour(), at.Minute(), 0, 0, place) }
	if on(day).After(last) {
		day--
	}
	return on(day + int(s.Interval()/Day))
}
