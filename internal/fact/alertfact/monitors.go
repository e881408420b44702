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
		Code: "beyond-threshold", Params: "metric item measure value limit busiest",
		English:  "{measure} is {value} ({limit})[; {busiest}]",
		Japanese: "{measure}: {value}（{limit}）[。{busiest}]",
		Brief:    "{measure} is {value}", JapaneseBrief: "{measure} {value}",
	})
	DiskFull = fact.Declare(fact.Kind{
		Code: "disk-full", Params: "metric item value limit space",
		English:  "Disk[ {item}] is {value} full ({limit})[, with {space}]",
		Japanese: "ディスク[ {item} ]の使用率が {value} です（{limit}）[。{space}]",
		Brief:    "{value} full[, {space}]", JapaneseBrief: "使用率 {value}[、{space}]",
	})
	DiskSpace = fact.Declare(fact.Kind{
		Code: "free-disk-space", Params: "free size",
		English:  "{free}[ of {size}] free",
		Japanese: "空き {free}[ / {size}]",
	})
	DiskFree = fact.Declare(fact.Kind{
		Code: "disk-free", Params: "metric item value limit size",
		English:  "Disk[ {item}] has {value}[ of {size}] free ({limit})",
		Japanese: "ディスク[ {item} ]の空きが {value}[ / {size}] です（{limit}）",
		Brief:    "{value}[ of {size}] free", JapaneseBrief: "空き {value}[ / {size}]",
	})
	CertificateLeft = fact.Declare(fact.Kind{
		Code: "certificate-days-left", Params: "metric item value limit end target",
		English:  "The certificate[ of {target}] expires in {value} days ({limit})[, on {end}]",
		Japanese: "[{target} の]証明書の有効期限まであと {value} 日です（{limit}）[。期限は {end} です]",
		Brief:    "the certificate expires in {value} days", JapaneseBrief: "証明書の有効期限まであと {value} 日",
	})
	CertificateHoursLeft = fact.Declare(fact.Kind{
		Code: "certificate-hours-left", Params: "metric item value end target",
		English:  "The certificate[ of {target}] expires in {value} h[, on {end}]",
		Japanese: "[{target} の]証明書の有効期限まであと {value} 時間です[。期限は {end} です]",
		Brief:    "the certificate expires in {value} h", JapaneseBrief: "証明書の有効期限まであと {value} 時間",
	})
	CertificateExpired = fact.Declare(fact.Kind{
		Code: "certificate-has-expired", Params: "metric item end target",
		English:  "The certificate[ of {target}] has expired[, on {end}]",
		Japanese: "[{target} の]証明書の有効期限が切れています[。期限は {end} でした]",
		Brief:    "the certificate has expired", JapaneseBrief: "証明書の有効期限切れ",
	})
	// Breaches are the kinds that report a value beyond its threshold.
	Breaches = []*fact.Kind{Beyond, DiskFull, DiskFree, CertificateLeft, CertificateHoursLeft, CertificateExpired}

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
	NotMeasured = fact.Declare(fact.Kind{
		Code: "not-measured", Params: "metric measure",
		English:  "{measure} cannot be measured",
		Japanese: "{measure} を測定できません",
	})
	BadValue = fact.Declare(fact.Kind{
		Code: "bad-value", Params: "metric",
		English:  "a value of {metric} is not numeric or was cut off",
		Japanese: "{metric} の値が数値でないか、途中で切れています",
	})
)

// How the alert of a monitor ends.
var (
	Within = fact.Declare(fact.Kind{
		Code: "within-threshold", Params: "metric item measure value",
		English:  "{measure} is back at {value}",
		Japanese: "{measure} が {value} に戻りました",
	})
	WithinChanged = fact.Declare(fact.Kind{
		Code: "within-changed-threshold", Params: "metric item measure value",
		English:  "{measure} is {value}, which its changed threshold allows",
		Japanese: "{measure} は {value} で、変更後のしきい値の範囲内です",
	})
	DiskWithin = fact.Declare(fact.Kind{
		Code: "disk-within-threshold", Params: "metric item value space",
		English:  "Disk[ {item}] is {value} full again[, with {space}]",
		Japanese: "ディスク[ {item} ]の使用率が {value} に戻りました[。{space}]",
		Brief:    "{value} full again", JapaneseBrief: "使用率 {value} に復旧",
	})
	CertificateRenewed = fact.Declare(fact.Kind{
		Code: "certificate-renewed", Params: "metric item value end target",
		English:  "The certificate[ of {target}] is now valid for {value} days[, until {end}]",
		Japanese: "[{target} の]証明書の有効期限まで {value} 日になりました[。期限は {end} です]",
		Brief:    "the certificate is now valid for {value} days", JapaneseBrief: "証明書の有効期限まで {value} 日に復旧",
	})
	Unjudged = fact.Declare(fact.Kind{
		Code: "no-longer-judged", Params: "metric measure",
		English:  "{measure} is no longer measured",
		Japanese: "{measure} は測定されなくなりました",
	})
	ThresholdOff = fact.Declare(fact.Kind{
		Code: "threshold-turned-off", Params: "metric measure",
		English:  "{measure} is no longer checked, because its threshold was turned off",
		Japanese: "{measure} のしきい値が無効にされたため、判定を終了しました",
	})
	AnswersAgain = fact.Declare(fact.Kind{
		Code:     "answers-again",
		English:  "it answers correctly again",
		Japanese: "正常な応答に戻りました",
	})
	HealthyAgain = fact.Declare(fact.Kind{
		Code:     "healthy-again",
		English:  "it is healthy again",
		Japanese: "正常に戻りました",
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
