package hostchecks

import "testing"

func TestReadOnlyIn(t *testing.T) {
	const table = `1 0 8:1 / / ro,relatime shared:1 - ext4 /dev/sda1 rw,errors=remount-ro
2 1 8:2 / /my\040data rw - ext4 /dev/sda2 ro
3 1 8:3 / /srv rw - ext4 /dev/sda3 rw,emergency_ro
`
	for path, want := range map[string]bool{"/": false, "/my data": true, "/my data/x": true, "/my database": false, "/srv": true} {
		if readOnlyIn(table, path) != want {
			t.Errorf("%s: want %t", path, want)
		}
	}
}
