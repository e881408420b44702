package alertfact

import "github.com/futago/futago/internal/fact"

// What monitors report.
var (
	// PartlyOK ends the outage of a whole check while some of its items have problems.
	PartlyOK = fact.Declare(fact.Kind{
		Code:     "partly-ok",
		English:  "the check has data again; some of its items are not healthy, and have their own alerts",
		Japanese: "データの取得が再開しました。一部の項目は正常でなく、個別のアラートがあります",
	})
	OtherDevice = fact.Declare(fact.Kind{
		Code: "other-device", Params: "node field had now",
		English:  "another device answers at this address: its {field} is {now}, not {had}; if it replaces the node, run futago node accept {node}",
		Japanese: "このアドレスでは別の機器が応答しています: {field} が {had} ではなく {now} です。機器を交換した場合は futago node accept {node} を実行してください",
	})
	UnverifiedDevice = fact.Declare(fact.Kind{
		Code: "unverified-device", Params: "node field had",
		English:  "the device cannot be identified: its {field} cannot be compared with {had}; if it is the right device, run futago node accept {node}",
		Japanese: "機器を識別できません: {field} を {had} と比較できません。正しい機器であれば futago node accept {node} を実行してください",
	})
)

// The thresholds. Each has the metric as an argument, whether its sentence names it or not.
var (
	Beyond = fact.Declare(fact.Kind{
		Code: "beyond-threshold", Params: "metric item measure value limit",
		English:  "{measure} is {value} ({limit})",
		Japanese: "{measure}: {value}（{limit}）",
	})
	DiskFull = fact.Declare(fact.Kind{
		Code: "disk-full", Params: "metric item value limit",
		English:  "Disk[ {item}] is {value} full ({limit})",
		Japanese: "ディスク[ {item} ]の使用率が {value} です（{limit}）",
	})
	DiskFree = fact.Declare(fact.Kind{
		Code: "disk-free", Params: "metric item value limit",
		English:  "Disk[ {item}] has {value} free ({limit})",
		Japanese: "ディスク[ {item} ]の空きが {value} です（{limit}）",
	})
	CertificateLeft = fact.Declare(fact.Kind{
		Code: "certificate-days-left", Params: "metric item value limit",
		English:  "The certificate expires in {value} days ({limit})",
		Japanese: "証明書の有効期限まであと {value} 日です（{limit}）",
	})
	Above = fact.Declare(fact.Kind{
		Code: "above", Params: "limit",
		English:  "above {limit}",
		Japanese: "しきい値 {limit} 超過",
	})
	AtOrAbove = fact.Declare(fact.Kind{
		Code: "at-or-above", Params: "limit",
		English:  "at or above {limit}",
		Japanese: "しきい値 {limit} 以上",
	})
	Below = fact.Declare(fact.Kind{
		Code: "below", Params: "limit",
		English:  "below {limit}",
		Japanese: "しきい値 {limit} 未満",
	})
	AtOrBelow = fact.Declare(fact.Kind{
		Code: "at-or-below", Params: "limit",
		English:  "at or below {limit}",
		Japanese: "しきい値 {limit} 以下",
	})
	NoValue = fact.Declare(fact.Kind{
		Code: "no-value", Params: "metric",
		English:  "there is no numeric value for {metric}",
		Japanese: "{metric} の数値がありません",
	})
	BadValue = fact.Declare(fact.Kind{
		Code: "bad-value", Params: "metric",
		English:  "a value of {metric} is not numeric or was cut off",
		Japanese: "{metric} の値が数値でないか、途中で切れています",
	})
)

// The parts that a device has stopped reporting.
var (
	SensorVanished = fact.Declare(fact.Kind{
		Code:     "sensor-vanished",
		English:  "the device no longer reports this sensor; resolve the alert if that is intended",
		Japanese: "機器がこのセンサーを報告しなくなりました。意図した変更であればアラートを解決してください",
	})
	PoolVanished = fact.Declare(fact.Kind{
		Code:     "memory-pool-vanished",
		English:  "the device no longer reports this memory pool; resolve the alert if that is intended",
		Japanese: "機器がこのメモリープールを報告しなくなりました。意図した変更であればアラートを解決してください",
	})
)
