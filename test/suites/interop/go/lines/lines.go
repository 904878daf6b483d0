// Package lines is the code shared by the Go clients for `npm run suite -- interop`. A client reads
// requests from stdin and writes responses to stdout, one JSON object per line.
// test/suites/interop/client.ts documents each request.
package lines

import (
	"bufio"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"strings"
)

const largeBytes = 1024

var Codecs = []string{"none", "gzip", "snappy", "lz4", "zstd"}

// Args holds the arguments of all request types.
type Args struct {
	Topic      string
	Topics     map[string]int
	Codec      string
	Path       string
	MaxBytes   int32
	Idempotent *bool
	Partitions int32
	Replicas   int16
	Configs    map[string]string
	Name       string
	Value      string
	Count      int
	Group      string
	Pattern    string
	Timestamp  int64
	Offset     int64
	Kafka      string
	CaFile     string
	Mechanism  string
	User       string
	Secret     string

	Producer        string
	TransactionalID string
	Values          []string
	Input           string
	Commit          bool
	End             int64

	Protocol string
	Released string
	Rejected string
}

type Header struct {
	Name  string
	Value []byte
}

type Record struct {
	Offset    int64
	Timestamp int64
	Key       []byte
	Value     []byte
	Headers   []Header
}

type Operation func(Args) (any, error)

// Unsupported is the error for a feature that the client library lacks. The test runner reports it,
// but does not count it as a failure.
type Unsupported string

func (reason Unsupported) Error() string { return string(reason) }

type wireRecord struct {
	O int64   `json:"o"`
	T int64   `json:"t"`
	K *string `json:"k"`
	V *string `json:"v"`
	H [][]any `json:"h"`
}

func shownBytes(bytes []byte) *string {
	if bytes == nil {
		return nil
	}
	text := base64.StdEncoding.EncodeToString(bytes)
	if len(bytes) > largeBytes {
		text = fmt.Sprintf("sha256:%d:%x", len(bytes), sha256.Sum256(bytes))
	}
	return &text
}

// Shown converts a consumed record to the JSON format that all interop clients report. A nil byte
// slice becomes null.
func Shown(record Record) any {
	headers := [][]any{}
	for _, header := range record.Headers {
		headers = append(headers, []any{header.Name, shownBytes(header.Value)})
	}
	return wireRecord{record.Offset, record.Timestamp, shownBytes(record.Key), shownBytes(record.Value), headers}
}

func decoded(text *string) ([]byte, error) {
	if text == nil {
		return nil, nil
	}
	return base64.StdEncoding.DecodeString(*text)
}

// Corpus reads the records to produce from a file that has one JSON object per line.
func Corpus(path string) ([]Record, error) {
	bytes, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var records []Record
	for _, line := range strings.Split(strings.TrimSpace(string(bytes)), "\n") {
		var one struct {
			T    int64
			K, V *string
			H    [][2]*string
		}
		if err := json.Unmarshal([]byte(line), &one); err != nil {
			return nil, err
		}
		record := Record{Timestamp: one.T}
		if record.Key, err = decoded(one.K); err != nil {
			return nil, err
		}
		if record.Value, err = decoded(one.V); err != nil {
			return nil, err
		}
		for _, header := range one.H {
			value, err := decoded(header[1])
			if err != nil {
				return nil, err
			}
			record.Headers = append(record.Headers, Header{*header[0], value})
		}
		records = append(records, record)
	}
	return records, nil
}

// Version returns the version of a module that this program was built with.
func Version(module string) string {
	info, _ := debug.ReadBuildInfo()
	for _, one := range info.Deps {
		if one.Path == module {
			return one.Version
		}
	}
	return "?"
}

// Serve handles requests until stdin is closed.
func Serve(operations map[string]Operation) {
	in := bufio.NewReader(os.Stdin)
	out := json.NewEncoder(os.Stdout)
	for {
		line, err := in.ReadBytes('\n')
		if err != nil {
			return
		}
		var request struct {
			ID   int
			Op   string
			Args Args
		}
		answer := map[string]any{}
		if err := json.Unmarshal(line, &request); err != nil {
			answer["error"] = err.Error()
		} else if operation := operations[request.Op]; operation == nil {
			answer["unsupported"] = "it has no " + request.Op
		} else if result, err := operation(request.Args); errors.As(err, new(Unsupported)) {
			answer["unsupported"] = err.Error()
		} else if err != nil {
			answer["error"] = err.Error()
		} else {
			answer["result"] = result
		}
		answer["id"] = request.ID
		_ = out.Encode(answer)
	}
}
