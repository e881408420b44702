package alertfact

import (
	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// measures names what built-in checks measure: by metric, or for used_percent by what is used.
var measures = map[string]*fact.Kind{
	"cpu":                    measure("cpu-usage", "CPU usage", "CPU 使用率"),
	"memory":                 measure("memory-usage", "Memory usage", "メモリー使用率"),
	"link":                   measure("link-usage", "Link usage", "回線使用率"),
	"disk":                   measure("disk-usage", "Disk usage", "ディスク使用率"),
	"connections":            measure("connection-usage", "Usage of the connection limit", "接続数の上限に対する使用率"),
	"oldest-transaction":     measure("oldest-transaction", "The age of the oldest transaction", "最も古いトランザクションの経過時間"),
	"dump":                   measure("dump-age", "The age of a dump's transaction", "ダンプのトランザクションの経過時間"),
	"wait":                   measure("client-wait", "The duration of blocking", "ブロッキングの継続時間"),
	"slot":                   measure("slot-wal", "The WAL that the slot holds back", "スロットが保持している WAL"),
	"replication-lag":        measure("replication-lag", "Replication lag", "レプリケーションの遅延"),
	"transaction-ids":        measure("transaction-ids", "Usage of transaction IDs before wraparound", "周回までのトランザクション ID の使用率"),
	"redis":                  measure("memory-limit-usage", "Usage of the memory limit", "メモリー上限に対する使用率"),
	"cpu_percent":            measure("cpu-percent", "Usage of one CPU", "CPU 1 個に対する使用率"),
	"memory_bytes":           measure("memory-bytes", "Used memory", "メモリー使用量"),
	"containers":             measure("containers", "The number of running containers", "動作中のコンテナー数"),
	"clients":                measure("clients", "The number of clients", "クライアント数"),
	"free_bytes":             measure("free-bytes", "Free space", "空き容量"),
	"certificate_days":       measure("certificate-days", "The certificate's remaining validity", "証明書の残り有効期間"),
	"duration_seconds":       measure("duration-seconds", "The job's duration", "ジョブの所要時間"),
	"loss_percent":           measure("loss-percent", "Packet loss", "パケット損失率"),
	"latency_ms":             measure("latency-ms", "Response time", "応答時間"),
	"offset_ms":              measure("offset-ms", "Clock offset", "時計のずれ"),
	"stratum":                measure("stratum", "NTP stratum", "NTP の階層"),
	"answers":                measure("answers", "The number of answers", "応答の件数"),
	"status":                 measure("status", "HTTP status", "HTTP ステータス"),
	"samples":                measure("samples", "The number of samples", "サンプル数"),
	"events":                 measure("events", "The number of events", "イベント数"),
	"files":                  measure("files", "The number of files", "ファイル数"),
	"count":                  measure("count", "The number of processes", "プロセス数"),
	"restarts":               measure("restarts", "The number of restarts", "再起動の回数"),
	"iowait_percent":         measure("iowait-percent", "I/O wait", "I/O 待ち"),
	"steal_percent":          measure("steal-percent", "CPU steal", "CPU スチール"),
	"load_per_cpu":           measure("load-per-cpu", "Load per CPU", "CPU あたりの負荷"),
	"available_bytes":        measure("available-bytes", "Available memory", "使用可能なメモリー"),
	"swap_percent":           measure("swap-percent", "Swap usage", "スワップ使用率"),
	"inodes_percent":         measure("inodes-percent", "Inode usage", "inode 使用率"),
	"busy_percent":           measure("busy-percent", "Disk utilisation", "ディスクのビジー率"),
	"reads_per_second":       measure("reads-per-second", "The rate of reads per second", "毎秒の読み取り回数"),
	"writes_per_second":      measure("writes-per-second", "The rate of writes per second", "毎秒の書き込み回数"),
	"read_bytes_per_second":  measure("read-bytes-per-second", "Read throughput", "読み取り速度"),
	"write_bytes_per_second": measure("write-bytes-per-second", "Write throughput", "書き込み速度"),
	"in_bps":                 measure("in-bps", "Inbound traffic", "受信トラフィック"),
	"out_bps":                measure("out-bps", "Outbound traffic", "送信トラフィック"),
	"errors_per_second":      measure("errors-per-second", "The number of errors per second", "毎秒のエラー数"),
	"uptime_seconds":         measure("uptime-seconds", "Uptime", "稼働時間"),
	"celsius":                measure("celsius", "Temperature", "温度"),
	"rpm":                    measure("rpm", "Fan speed", "ファンの回転数"),
	"volts":                  measure("volts", "Voltage", "電圧"),
	"amperes":                measure("amperes", "Current", "電流"),
	"watts":                  measure("watts", "Power", "電力"),
	"hertz":                  measure("hertz", "Frequency", "周波数"),
	"dbm":                    measure("dbm", "Signal power", "信号強度"),
	"humidity_percent":       measure("humidity-percent", "Humidity", "湿度"),
	"load_percent":           measure("load-percent", "Load", "負荷"),
	"charge_percent":         measure("charge-percent", "Battery charge", "バッテリー残量"),
	"level_percent":          measure("level-percent", "Level", "残量"),
	"runtime_minutes":        measure("runtime-minutes", "Battery runtime", "バッテリーの持続時間"),
}

func measure(code, english, japanese string) *fact.Kind {
	return fact.Declare(fact.Kind{Code: "measure-" + code, English: english, Japanese: japanese})
}

// Measure names a metric of a built-in check for people. It returns nil if there is no better name.
func Measure(name string) *futago.Fact {
	if measures[name] == nil {
		return nil
	}
	return measures[name].New()
}
