package agentcmd

import (
	"slices"
	"testing"
)

func TestCleanMappings(t *testing.T) {
	const clean = "\nRss: 8 kB\nAnonymous: 0 kB\nSwap: 0 kB\n"
	got := cleanMappings("1000-2000 r-xp 0 fe:00 7 /usr/bin/futago" + clean +
		"2000-3000 r--p 0 fe:00 7 /usr/bin/futago\nAnonymous: 4 kB\nSwap: 0 kB\n" +
		"3000-4000 r--p 0 fe:00 7 /usr/bin/futago\nAnonymous: 0 kB\nSwap: 4 kB\n" +
		"4000-5000 rw-p 0 fe:00 7 /usr/bin/futago" + clean +
		"5000-6000 r--p 0 00:00 0" + clean +
		"6000-7000 r-xp 0 00:00 0 [vdso]" + clean)
	if want := []mapping{{0x1000, 0x2000}}; !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}
