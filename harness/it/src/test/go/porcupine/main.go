// Command porcupine checks a JSON Lines history with Porcupine, so that scripts/bench can compare Schism with it.
//
//	porcupine check --model MODEL FILE
//
// Like schism check, it exits with 0 for a valid history and with 1 for an invalid one. Keys and elements are integers.
package main

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"slices"

	"github.com/anishathalye/porcupine"
)

// A value is null, a Boolean (as 0 or 1), an integer or a list of integers.
type value struct {
	null   bool
	number int64
	list   []int64
}

func (v *value) UnmarshalJSONFrom(decoder *jsontext.Decoder) error {
	switch decoder.PeekKind() {
	case '[':
		return json.UnmarshalDecode(decoder, &v.list)
	case '0':
		return json.UnmarshalDecode(decoder, &v.number)
	case 'n':
		v.null = true
	case 't':
		v.number = 1
	}
	return decoder.SkipValue()
}

// A call is the input of an operation, with its result, which is unknown after a timeout.
type call struct {
	f                string
	key              int64
	argument, result value
	failed, unknown  bool
}

// read pairs invocations with completions. It omits the calls that can neither change nor observe the state.
func read(file io.Reader) ([]porcupine.Operation, error) {
	var history []porcupine.Operation
	open := map[int]porcupine.Operation{}
	decoder := jsontext.NewDecoder(file)
	for {
		var event struct {
			Time    int64  `json:"time"`
			Process int    `json:"process"`
			Type    string `json:"type"`
			F       string `json:"f"`
			Key     int64  `json:"key"`
			Value   value  `json:"value"`
		}
		if err := json.UnmarshalDecode(decoder, &event); errors.Is(err, io.EOF) {
			return history, nil
		} else if err != nil {
			return nil, err
		}
		if event.Type == "invoke" {
			input := &call{f: event.F, key: event.Key, argument: event.Value}
			open[event.Process] = porcupine.Operation{Input: input, Call: event.Time}
			continue
		}
		operation := open[event.Process]
		c := operation.Input.(*call)
		c.result, c.failed, c.unknown = event.Value, event.Type == "fail", event.Type == "info"
		if c.failed || c.unknown && (c.f == "read" || c.f == "contains") {
			continue
		}
		operation.Return = event.Time
		if c.unknown {
			operation.Return = math.MaxInt64 // taking effect last is the same as never
		}
		history = append(history, operation)
	}
}

func check(name, path string) (bool, error) {
	file, err := os.Open(path)
	if err != nil {
		return false, err
	}
	defer file.Close()
	history, err := read(file)
	if err != nil {
		return false, err
	}
	var model porcupine.Model
	switch name {
	case "register", "cas-register":
		model = registers
	case "fifo-queue":
		model = fifoQueue
	case "unordered-queue":
		model = unorderedQueue(history)
	case "set":
		model = setByElement
		if slices.ContainsFunc(history, func(o porcupine.Operation) bool { return o.Input.(*call).f == "read" }) {
			model = growingSet
		}
	default:
		return false, fmt.Errorf("unknown model %q", name)
	}
	return porcupine.CheckOperations(model, history), nil
}

func main() {
	if len(os.Args) != 5 {
		fmt.Fprintln(os.Stderr, "usage: porcupine check --model MODEL FILE")
		os.Exit(64)
	}
	valid, err := check(os.Args[3], os.Args[4])
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(64)
	}
	if !valid {
		fmt.Println("invalid")
		os.Exit(1)
	}
	fmt.Println("valid")
}
