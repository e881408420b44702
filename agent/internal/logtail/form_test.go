package logtail

import (
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/japanese"
	"golang.org/x/text/encoding/unicode"

	"github.com/futago/futago/internal/monitoring"
)

func TestEncodingsAreRecognised(t *testing.T) {
	// 上 has a newline byte in UTF-16, and 一 a zero byte.
	const text = "2026 INFO started\r\n2026 ERROR 上一エラーが発生しました\r\n一行目\r\n2026 INFO done\r\n"
	for name, e := range map[string]encoding.Encoding{
		"UTF-16LE": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "UTF-16BE": unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
		"UTF-16LE without a mark": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), "Shift_JIS": japanese.ShiftJIS, "EUC-JP": japanese.EUCJP,
	} {
		t.Run(name, func(t *testing.T) {
			data, err := e.NewEncoder().String(strings.ReplaceAll(text, "一行目", "一行目を読み込めません"))
			const want = "2026 ERROR 上一エラーが発生しました\r\n一行目を読み込めません"
			r := newRig(t, monitoring.Log{Path: "*.log", Start: `^\d{4} `, Match: "ERROR.*エラー"})
			r.must(err)
			r.write("new.log", data[:41])
			r.expect()
			r.write("new.log", data[41:])
			r.expect(want)
			r.shell("rm app.log")
			if b, err := New(&r.log).Preview(t.Context()); err != nil || len(b.Lines) != 1 || b.Lines[0].Text != want {
				t.Errorf("the preview is %+v, %v", b.Lines, err)
			}
		})
	}
}

func TestOversizedRecordIsSearchedToItsEnd(t *testing.T) {
	r := newRig(t, monitoring.Log{Path: "app.log", Match: "ERROR"})
	r.write("app.log", strings.Repeat("x", chunkBytes)+" ERROR\n")
	r.expect(" ERROR")
}

func TestUnreachableFileIsReported(t *testing.T) {
	r := newRig(t, monitoring.Log{Path: "*.log"})
	r.shell("ln -s loop.log loop.log")
	if b, err := New(&r.log).Read(t.Context(), State{}, time.Now()); err == nil || b.Files != 1 {
		t.Errorf("%d files, %v", b.Files, err)
	}
}
