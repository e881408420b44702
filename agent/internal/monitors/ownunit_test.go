package monitors

import (
	"testing"

	"github.com/futago/futago/internal/monitoring"
)

func TestUnitServing(t *testing.T) {
	found := []monitoring.FoundService{
		{Unit: "postgresql@15-new.service", Ports: []uint16{5432}},
		{Unit: "mariadb.service", Ports: []uint16{3306}, Sockets: []string{"/run/mysqld/mysqld.sock"}},
	}
	for want, sql := range map[string]monitoring.SQL{
		"postgresql@15-new.service": {Driver: "postgres"},
		"mariadb.service":           {Driver: "mysql", Socket: "/run/mysqld/mysqld.sock"},
		"":                          {Driver: "postgres", Endpoint: monitoring.Endpoint{Host: "db2"}},
	} {
		if got := unitServing(&monitoring.Check{SQL: &sql}, found); got != want {
			t.Errorf("%+v: got %q, want %q", sql, got, want)
		}
	}
}
