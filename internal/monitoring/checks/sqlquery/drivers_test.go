package sqlquery

import (
	"testing"

	"github.com/go-sql-driver/mysql"
)

func TestRefusesAccount(t *testing.T) {
	const tooManyConnections, mustSetPassword, passwordExpired = 1040, 1820, 1862
	for number, want := range map[uint16]bool{tooManyConnections: false, mustSetPassword: true, passwordExpired: true} {
		if got := RefusesAccount(&mysql.MySQLError{Number: number}); got != want {
			t.Errorf("error %d: got %t, want %t", number, got, want)
		}
	}
}
