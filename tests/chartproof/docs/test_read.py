"""Which values are documented, and with which description."""

from textwrap import dedent

import pytest

from chartproof.docs.read import ValuesFile
from chartproof.docs.read import read as read_text


def read(text: str) -> ValuesFile:
    """Read values that are indented as the test is."""
    return read_text(dedent(text))


def descriptions(text: str) -> dict[str, str]:
    """Return each value's description."""
    return {value.name: value.description for value in read(text).values}


def problems(text: str) -> list[str]:
    """Return the warnings."""
    return [f"{one.line}: {one.message}" for one in read(text).problems]


def test_comment_describes_the_key_directly_below() -> None:
    text = """\
        # -- Pods
        replicas: 1
        # no description
        port: 80
        """
    assert descriptions(text) == {"replicas": "Pods", "port": ""}
    assert problems(text) == ["4: port has no description"]


def test_description_continues_to_the_key_unless_a_blank_line_ends_it() -> None:
    text = """\
        # -- Pods,
        # as many as
        #   you like
        replicas: 1
        # -- Lost

        port: 80
        """
    assert descriptions(text) == {"replicas": "Pods, as many as you like", "port": ""}
    assert problems(text) == [
        "5: this description is not above a value: Lost",
        "7: port has no description",
    ]


def test_deeper_comment_belongs_to_the_previous_key() -> None:
    text = """\
        image:
          # -- Tag
          tag: ""
          # -- What is commented out
          # digest: ""
        port: 80 # -- not in this place
        """
    assert descriptions(text) == {"image.tag": "Tag", "port": ""}


def test_misindented_comment_belongs_to_the_key_below() -> None:
    text = """\
        web:
          tolerations: []
            # -- Protocol
          protocol: http
          context:
            {}

            # -- Size
          size: 1
        """
    expected = {
        "web.tolerations": "",
        "web.protocol": "Protocol",
        "web.context": "",
        "web.size": "Size",
    }
    assert descriptions(text) == expected


def test_comment_in_a_list_item_does_not_belong_to_the_next_item() -> None:
    text = """\
        paths:
          - path: /a
            # -- What is commented out
            # type: Prefix
          # -- Second
          - path: /b
        """
    assert descriptions(text) == {"paths[0].path": "", "paths[1]": "Second"}


def test_last_of_several_descriptions_wins() -> None:
    text = """\
        # -- Commented out
        # other: 1
        # -- Pods -- not one
        replicas: 1
        """
    assert descriptions(text) == {"replicas": "Pods -- not one"}


def test_described_map_and_its_described_children_get_one_row_each() -> None:
    text = """\
        # -- Requests and limits
        resources:
          limits: {memory: 1Gi}
          requests:
            # -- The one that counts
            cpu: 1
        """
    values = read(text).values
    assert [value.name for value in values] == ["resources", "resources.requests.cpu"]
    assert values[0].default == {"limits": {"memory": "1Gi"}, "requests": {"cpu": 1}}
    assert problems(text) == []


def test_keys_of_a_flow_map_have_no_comments() -> None:
    assert descriptions("# -- Image\nimage: {tag: one, digest: two}\n") == {"image": "Image"}
    assert descriptions("# Image\nimage: {tag: one}\n") == {"image.tag": ""}


def test_list_is_one_row_unless_something_in_it_is_described() -> None:
    text = """\
        plain:
          - a
          - b
        hosts:
          # -- First host
          - name: a
            # -- Its path
            path: /
          - name: b
        """
    assert descriptions(text) == {
        "plain": "",
        "hosts[0]": "First host",
        "hosts[0].path": "Its path",
        "hosts[1].name": "",
    }


def test_keys_with_dots_are_quoted_and_can_be_named_either_way() -> None:
    text = """\
        # annotations."example.com/a" -- By its quoted path
        ## @param annotations.example.com/b By its plain path
        annotations:
          example.com/a: one
          example.com/b: two
          # -- By its place
          "example.com/c": three
        """
    assert descriptions(text) == {
        'annotations."example.com/a"': "By its quoted path",
        'annotations."example.com/b"': "By its plain path",
        'annotations."example.com/c"': "By its place",
    }


def test_alias_gets_the_descriptions_of_its_anchor() -> None:
    text = """\
        # -- First
        one: &one
          # -- Seconds
          timeout: 1
        # -- Second
        two: *one
        three: *one
        """
    assert descriptions(text) == {
        "one": "First",
        "one.timeout": "Seconds",
        "two": "Second",
        "two.timeout": "Seconds",
        "three.timeout": "Seconds",
    }


def test_merged_map_keeps_its_descriptions() -> None:
    text = """\
        base: &base
          # -- Seconds
          timeout: 1
          # -- Tries
          tries: 2
        more:
          <<: *base
          # -- Fewer seconds
          timeout: 0
        """
    values = {value.name: (value.description, value.default) for value in read(text).values}
    assert values["more.timeout"] == ("Fewer seconds", 0)
    assert values["more.tries"] == ("Tries", 2)


@pytest.mark.parametrize(
    "before",
    ["text: |\n  a\n  # -- in the text\n", 'text: "a\n\n  # -- in the text\n  b"\n'],
    ids=["block", "quoted"],
)
def test_hash_inside_a_scalar_is_not_a_comment(before: str) -> None:
    text = f"# -- Text\n{before}# -- Port\nport: 1\n"
    assert descriptions(text) == {"text": "Text", "port": "Port"}
    assert problems(text) == []


def test_types_and_defaults_come_from_the_value_or_from_the_comment() -> None:
    text = """\
        # -- (tpl/string) Name
        # @default -- the release's
        name: null
        # -- Port
        port: null
        # -- Share
        share: 0.5
        # -- (only in words) and more
        flag: true
        """
    values = [(one.type, one.shown_default, one.default) for one in read(text).values]
    assert values == [
        ("tpl/string", "the release's", None),
        ("", None, None),
        ("float", None, 0.5),
        ("only in words", None, True),
    ]


def test_detached_tags_do_not_separate_description_and_key() -> None:
    text = """\
        # -- A file
        # of any length

        # @default -- see values.yaml
        config: |
          a

        # -- For another

        # plain
        port: 80
        """
    values = [(one.description, one.shown_default) for one in read(text).values]
    assert values == [("A file of any length", "see values.yaml"), ("", None)]


def test_helm_schema_comments_are_not_descriptions() -> None:
    text = """\
        # @schema
        # type: integer
        # -- not for us
        # @schema
        # -- Pods
        # @schema minimum:1
        replicas: 1
        # -- How
        # to render

        # @schema
        # enum: [a, b]
        # @schema
        mode: a
        """
    assert descriptions(text) == {"replicas": "Pods", "mode": "How to render"}


def test_raw_tag_keeps_line_breaks() -> None:
    text = """\
        # -- One of
        # @raw
        # - a
        #   - b
        kind: a
        """
    assert descriptions(text) == {"kind": "One of\n- a\n  - b"}


def test_ignored_value_has_no_row_and_no_warning() -> None:
    text = """\
        # @ignored
        internal:
          a: 1
        # -- Pods
        # @ignore
        replicas: 1
        ## @skip hidden
        hidden:
          b: 1
        # -- Port
        port: 80
        """
    assert descriptions(text) == {"port": "Port"}
    assert problems(text) == []


def test_section_is_inherited_by_children() -> None:
    text = """\
        # @section -- Image
        image:
          # -- Tag
          tag: ""
          # -- Policy
          # @section -- Rare
          pullPolicy: Always
        # -- Port
        port: 80
        """
    sections = {value.name: value.section for value in read(text).values}
    assert sections == {"image.tag": "Image", "image.pullPolicy": "Rare", "port": ""}


def test_bitnami_tag_for_unknown_value_is_reported_with_a_suggestion() -> None:
    text = """\
        ## @param image.tga Tag
        ## @param image.digest [strnig] Digest
        ## @param
        ## @extra sidecars What runs beside it
        image:
          tag: ""
          digest: ""
        """
    assert problems(text) == [
        "1: there is no value image.tga; did you mean image.tag?",
        "2: unknown modifier 'strnig'; did you mean string?",
        "3: @param needs a value path",
        "6: image.tag has no description",
    ]
    assert descriptions(text)["sidecars"] == "What runs beside it"


def test_tag_with_default_may_describe_an_unset_value() -> None:
    (value,) = read("## @param probe.httpGet [object] Path and port\nprobe: {}\n").values[1:]
    assert (value.name, value.description) == ("probe.httpGet", "Path and port")
    assert (value.type, value.shown_default, value.is_given) == ("object", "`{}`", False)
    assert problems("## @param probe.httpGet [object] Path\nport: 1\n") == [
        "2: port has no description"
    ]


def test_comment_above_a_key_overrides_a_named_comment() -> None:
    text = """\
        ## @param replicas From afar
        # -- From above
        replicas: 1
        """
    assert descriptions(text) == {"replicas": "From above"}


def test_tags_above_a_key_combine_with_a_named_comment() -> None:
    text = """\
        ## @param port Port
        # @default -- chosen by the cluster
        port: null
        """
    (value,) = read(text).values
    assert (value.description, value.shown_default) == ("Port", "chosen by the cluster")


@pytest.mark.parametrize("text", ["", "# -- Nothing\n", "{}\n", "---\n"])
def test_empty_file_has_no_values(text: str) -> None:
    assert descriptions(text) == {}


def test_non_string_keys_keep_their_spelling() -> None:
    assert descriptions("ports:\n  # -- HTTP\n  8080: 80\n  # -- On\n  on: 1\n") == {
        "ports.8080": "HTTP",
        "ports.on": "On",
    }


def test_crlf_line_endings_are_accepted() -> None:
    assert descriptions("# -- Pods,\r\n# many\r\nreplicas: 1\r\n") == {"replicas": "Pods, many"}
