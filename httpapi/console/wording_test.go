package console

import (
	"testing"
	"time"

	"github.com/futago/futago/internal/futago"
)

func TestWording(t *testing.T) {
	for _, c := range [][2]string{
		{briefSwitch(futago.Switch{To: "b", Detect: futago.Duration(200 * time.Millisecond), Elect: futago.Duration(46 * time.Millisecond)}), "manager b took over, in 246 ms"},
		{briefSwitch(futago.Switch{To: "b", Detail: "check: a + barrier = b"}), "manager b took over (check: a + barrier = b)"},
		{string(prose("one\r\n<two>")), "<bdi>one &lt;two&gt;</bdi>"},
		{japanese().duration("29 d 23 h"), "29 日 23 時間"},
		{japanese().state("withheld: silence alert-269"), "通知なし: 抑止 alert-269"},
		{japanese().message("*/7 restarts every hour, so the interval is not always 7"), "*/7 は毎時数え直すため、間隔は常に 7 とは限りません"},
		{japanese().message("months without day 31 are skipped; L is the last day"), "31 日がない月は実行しません。月末は L で指定します"},
		{reportForm{}.Time(1629.6), "27 min 10 s"},
		{limitText("free_bytes", 5e9), "5 GB"},
		{limitText("free_bytes", 5<<30), "5 GiB"},
		{quantity("load_per_cpu", 2.335), "2.34"},
	} {
		if c[0] != c[1] {
			t.Errorf("got %q, want %q", c[0], c[1])
		}
	}
}
