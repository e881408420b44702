// Package zone has the time zones of the IANA database, as they were when Futago was
// built or as an operator has loaded them since.
//
// [time.LoadLocation] prefers the database of the host, also in a program that has
// time/tzdata. Governments change their clocks at short notice, and hosts learn of it at
// different times: two managers would disagree on when a job is due, and one that takes
// over would run it again, or not at all. Here both know what their version knows.
package zone

import (
	"archive/zip"
	"bytes"
	_ "embed"
	"io/fs"
	"sync"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata"
)

// The file is packed from Debian's tzdata (IANA, public domain). Each release takes the newest.
//
//go:generate go test -run BuiltInRelease -from /usr/share/zoneinfo
//go:embed zoneinfo.zip
var archive []byte

var files = sync.OnceValues(func() (*zip.Reader, error) {
	return zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
})

// Load returns a time zone by its IANA name. It fails with CodeInvalid when there is
// none of that name; "Local" is none, for it is another on each host.
func Load(name string) (*time.Location, error) {
	if newer := tzdata.Loaded(name); newer != nil {
		return newer, nil
	}
	all, err := files()
	if err != nil {
		return nil, err
	}
	data, err := fs.ReadFile(all, name)
	if err != nil {
		return nil, futago.Errorf(futago.CodeInvalid, "time zone %q is unknown", name).WithAction(`use an IANA name like "Asia/Tokyo"`)
	}
	return time.LoadLocationFromTZData(name, data)
}
