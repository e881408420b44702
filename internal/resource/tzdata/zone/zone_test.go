package zone_test

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/resource/tzdata/zone"
)

// TestLoad_NotOfTheHost gives the host a database in which Tokyo is UTC.
func TestLoad_NotOfTheHost(t *testing.T) {
	t.Setenv("ZONEINFO", "testdata")
	at := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	host, err := time.LoadLocation("Asia/Tokyo")
	if err != nil || at.In(host).Hour() != 0 {
		t.Fatalf("the host's own database is not in use: %v, %v", host, err)
	}
	tokyo, err := zone.Load("Asia/Tokyo")
	if err != nil {
		t.Fatal(err)
	}
	if got := at.In(tokyo).Hour(); got != 9 {
		t.Errorf("midnight in UTC is %d o'clock in Tokyo", got)
	}
}

func TestLoad_Refuses(t *testing.T) {
	for _, name := range []string{"", "Local", "Asia", "Mars/Olympus", "asia/tokyo", "../zone.go", "/etc/localtime"} {
		if l, err := zone.Load(name); futago.CodeOf(err) != futago.CodeInvalid {
			t.Errorf("%q: %v, %v", name, l, err)
		}
	}
}
