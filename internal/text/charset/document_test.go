package charset

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/japanese"

	"github.com/futago/futago/internal/futago"
)

func TestDocument(t *testing.T) {
	for _, c := range []struct{ bytes, declared, want string }{
		{"売上", "shift_jis", "売上"},
		{"\x94\x84\x8f\xe3", "Windows-31J", "売上"},
		{"\x94\x84\x8f\xe3", "no such set", "売上"},
		{"\xb4\xed\xce\xf3", "gbk", "错误"},
		{"\xbf\xc0\xb7\xf9", "euc-kr", "오류"},
		{"\x1b$BGd>e\x1b(B", "iso-2022-jp", "売上"},
		{"o\x00k\x00", "utf-16le", "ok"},
		{"\xff\xfeo\x00k\x00", "shift_jis", "ok"},
		{"\ufeffok\xff", "", "ok\ufffd"},
		{"caf\xe9", "utf-8", "caf\ufffd"},
		{"売上\xe5\xa3", "", "売上\ufffd"},
	} {
		got := Document([]byte(c.bytes), c.declared)
		if got != c.want {
			t.Errorf("%q as %q: got %q, want %q", c.bytes, c.declared, got, c.want)
		}
	}
}

func TestDocumentWithOneName(t *testing.T) {
	const kanji = "東京 大阪支店 本社サーバ 元日 成人の日 経理部 名古屋工場 夜間バッチ 監視 福岡 山田太郎 振替休日"
	for e, names := range map[encoding.Encoding]string{
		japanese.ShiftJIS:   kanji + " 髙橋 ﾃｽﾄ",
		japanese.EUCJP:      kanji,
		charmap.Windows1252: "München Société Größe Ärzte São Málaga Genève Noël España 45°C Århus O’Brien d’Orsay",
	} {
		for name := range strings.FieldsSeq(names) {
			file := "id,name,address\r\nweb1," + name + ",10.0.0.1\r\n"
			saved, err := e.NewEncoder().Bytes([]byte(file))
			got := Document(saved, "")
			if err != nil || got != file {
				t.Errorf("%s in %s: got %q, %v", name, e, got, err)
			}
		}
	}
}

func TestKeptOutput(t *testing.T) {
	const line = "売上: 12 rows loaded\n"
	for cut := 1; cut <= 6; cut++ {
		got := Document(Kept(futago.Output{Size: uint64(len(line)), Tail: []byte(line[cut:])}, ""), "")
		if !strings.HasSuffix(line, got) || len(got) < len(line)-cut-2 {
			t.Errorf("after a cut of %d bytes: got %q", cut, got)
		}
	}
	for _, size := range []uint64{5, 500} {
		if got := Document(Kept(futago.Output{Size: size, Tail: []byte("\x94\x84\x8f\xe3\n")}, ""), ""); got != "売上\n" {
			t.Errorf("Shift_JIS of %d bytes: got %q", size, got)
		}
	}
}

func TestKeptEndOfALongLine(t *testing.T) {
	line := strings.Repeat("売上データの取り込みに失敗しました。", 20) + "x\n"
	for _, e := range []encoding.Encoding{japanese.EUCJP, japanese.ShiftJIS} {
		all, err := e.NewEncoder().Bytes([]byte(line))
		for cut := 1; cut < 40; cut++ {
			got := []rune(Document(Kept(futago.Output{Size: uint64(len(all)), Tail: all[cut:]}, ""), ""))
			resynchronised := 0
			if e == japanese.ShiftJIS { // half of its character can be a valid one
				resynchronised = 4
			}
			if err != nil || !strings.HasSuffix(line, string(got[resynchronised:])) {
				t.Errorf("%s after a cut of %d bytes: got %.20q, %v", e, cut, string(got), err)
			}
		}
	}
}

func TestEveryPartOfUTF8NeedsNoGuess(t *testing.T) {
	text := []byte("é ok 売上 😀 done")
	for from := range text {
		for to := from; to <= len(text); to++ {
			if name := Guessed(Uncut(text[from:to])); name != "" {
				t.Errorf("%q counts as %s", text[from:to], name)
			}
		}
	}
}
