package winrm

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// uploadScript reads lines: the path in base64, the content in base64, then # and its SHA-256.
const uploadScript = `begin { $ErrorActionPreference = 'Stop'; $ProgressPreference = 'SilentlyContinue' }
process { foreach ($line in $input) {
  if (!$file) {
    $path = [IO.Path]::Combine($env:TEMP, [Text.Encoding]::UTF8.GetString([Convert]::FromBase64String($line)))
    $part = $path + '.futago-part'
    $file = [IO.File]::Create($part)
  } elseif ($line.StartsWith('#')) { $want = $line.Substring(1) }
  else { $data = [Convert]::FromBase64String($line); $file.Write($data, 0, $data.Length) }
} }
end {
  try {
    $file.Flush($true); $file.Position = 0
    $sum = [BitConverter]::ToString([Security.Cryptography.SHA256]::Create().ComputeHash($file)).Replace('-', '')
    $file.Close()
    if ($sum -ne $want) { throw 'the file arrived incomplete' }
    if ([IO.File]::Exists($path)) { [IO.File]::Replace($part, $path, [NullString]::Value) } else { [IO.File]::Move($part, $path) }
    $sum
  } finally { $file.Close(); [IO.File]::Delete($part) }
}`

var utf16LE = unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)

// Upload writes a file, which replaces an existing one only when it is complete. A relative
// path is in %TEMP%.
func (s Shell) Upload(ctx context.Context, path string, content io.Reader) error {
	script, err := utf16LE.NewEncoder().Bytes([]byte(uploadScript))
	if err != nil {
		return err
	}
	lines, w := io.Pipe()
	encoded := make(chan string, 1)
	go func() {
		sum, err := encodeFile(w, path, content)
		w.CloseWithError(err)
		encoded <- sum
	}()
	out, err := s.Output(ctx, "powershell -NoProfile -NonInteractive -EncodedCommand "+base64.StdEncoding.EncodeToString(script), lines)
	_ = lines.Close()
	if sum := <-encoded; err == nil && !strings.Contains(string(out), sum) {
		err = badReply("the host did not confirm the checksum")
	}
	if err != nil {
		return fmt.Errorf("cannot upload %s: %w", path, err)
	}
	return nil
}

// UploadText is Upload, repeated if a busy host leaves the outcome open. The checksum makes that safe.
func (s Shell) UploadText(ctx context.Context, path, text string) (err error) {
	for range 3 {
		if err = s.Upload(ctx, path, strings.NewReader(text)); !Uncertain(err) || ctx.Err() != nil {
			break
		}
	}
	return err
}

func encodeFile(w io.Writer, path string, content io.Reader) (sum string, err error) {
	hash := sha256.New()
	for line := []byte(path); len(line) > 0; hash.Write(line) {
		if _, err := fmt.Fprintf(w, "%s\r\n", base64.StdEncoding.EncodeToString(line)); err != nil {
			return "", err
		}
		if line, err = io.ReadAll(io.LimitReader(content, 48<<10)); err != nil {
			return "", err
		}
	}
	sum = fmt.Sprintf("%X", hash.Sum(nil))
	_, err = fmt.Fprintf(w, "#%s\r\n", sum)
	return sum, err
}
