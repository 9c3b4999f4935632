"""The messages of the API, made from the descriptors of the proto files."""

from importlib import resources
from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory
from google.protobuf.message import Message

# A pool of our own: the program may have other messages of the same names, made from another version of the files.
_POOL: Any = descriptor_pool.DescriptorPool()


def _fill() -> None:
    files = descriptor_pb2.FileDescriptorSet.FromString(
        resources.files("interlock_client.v1").joinpath("descriptors.binpb").read_bytes()
    )
    for file in files.file:
        _POOL.AddSerializedFile(file.SerializeToString())


_fill()


def of_file(file: str) -> dict[str, type[Message]]:
    """The classes of the messages of a proto file, by name."""
    messages = _POOL.FindFileByName(file).message_types_by_name
    return {name: message_factory.GetMessageClass(descriptor) for name, descriptor in messages.items()}


def enum_values(name: str) -> dict[str, int]:
    """The words of a vocabulary by its full name, without the prefix that proto files need."""
    values = _POOL.FindEnumTypeByName(name).values
    prefix = values[0].name.removesuffix("NONE").removesuffix("UNSPECIFIED")
    return {value.name.removeprefix(prefix): value.number for value in values}
